# Enqueues jobs one by one from threads of the Sidekiq process that performs them.
# bench/load/client_program.ts describes the protocol.

Thread.abort_on_exception = true
$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)

# A job counts when it has been performed with the arguments that it was given.
class BenchJob
  include Sidekiq::Worker

  TEXT = "x" * 100
  LOCK = Mutex.new
  @completed = 0

  class << self
    attr_accessor :completed
  end

  def perform(_index, text)
    raise "a job has the wrong arguments" unless text == TEXT
    LOCK.synchronize { BenchJob.completed += 1 }
  end
end

# As in a web server, several threads enqueue, so one slow reply does not delay the next job.
PRODUCERS = 5

def now
  Process.clock_gettime(Process::CLOCK_MONOTONIC)
end

def enqueue_at_rate(rate, start, first)
  first.step(by: PRODUCERS) do |index|
    wait = start + index / rate - now
    sleep(wait) if wait > 0
    BenchJob.perform_async(index, BenchJob::TEXT)
  end
end

Sidekiq.configure_server do |config|
  config.logger = Sidekiq::Logger.new($stderr, level: :warn)
  config.redis = { url: "redis://127.0.0.1:#{ENV.fetch("BENCH_PORT")}" }
  config.error_handlers << proc { exit!(1) }
  config.on(:startup) do
    rate, start = Float(ENV.fetch("BENCH_RATE")), now
    PRODUCERS.times { |first| Thread.new { enqueue_at_rate(rate, start, first) } }
    Thread.new do
      puts BenchJob.completed while $stdin.gets
      exit!(0)
    end
  end
end
