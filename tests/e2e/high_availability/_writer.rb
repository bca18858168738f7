# The writer of _writers.ts that uses Sidekiq: it enqueues jobs, and each job writes.

$stdout.sync = true
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)

class WriteJob
  include Sidekiq::Worker

  def perform(n)
    Sidekiq.redis { |redis| redis.sadd("sidekiq", n) }
    $stdout.write("sidekiq #{n}\n")
  end
end

Sidekiq.configure_server do |config|
  config.logger = Sidekiq::Logger.new($stdout, level: :fatal)
  config.redis = {
    url: "redis://:#{ENV.fetch("PASSWORD")}@mymaster",
    sentinels: ENV.fetch("SENTINELS").split(",").map { |host| { host: host, port: 26379 } },
    network_timeout: 1,
  }
  config.on(:startup) do
    Thread.new do
      0.step do |n|
        sleep(0.05)
        WriteJob.perform_async(n)
      rescue StandardError
        next
      end
    end
  end
end
