<?php
// Requests of a web application: each asks the sentinels anew, and adds a number to a set.
// Arguments: "predis" or "phpredis", then the sentinels' ports. It prints a line per request.

require 'Predis/Autoloader.php';
Predis\Autoloader::register();

[, $library] = $argv;
$ports = array_map('intval', array_slice($argv, 2));

/** Predis retries by itself, with its default settings. */
function predis(array $ports, int $number): void
{
    $urls = array_map(fn ($port) => "tcp://127.0.0.1:$port", $ports);
    $client = new Predis\Client($urls, ['replication' => 'sentinel', 'service' => 'mymaster']);
    $client->sadd('predis', [$number]);
    $client->mget(['a', 'b']);
}

/** phpredis leaves discovery to the application, which skips only sentinels that throw. */
function masterOf(array $ports): array
{
    foreach ($ports as $port) {
        try {
            $sentinel = version_compare(phpversion('redis'), '6', '<')
                ? new RedisSentinel('127.0.0.1', $port)
                : new RedisSentinel(['host' => '127.0.0.1', 'port' => $port]);
            $address = $sentinel->getMasterAddrByName('mymaster');
        } catch (RedisException) {
            continue;
        }
        return $address ?: throw new LogicException('the name is unknown');
    }
    throw new LogicException('no sentinel answers');
}

/** As with Redis, a request that loses its master has to begin again. */
function phpredis(array $ports, int $number): void
{
    for ($attempt = 1;; $attempt++) {
        [$host, $port] = masterOf($ports);
        try {
            $client = new Redis();
            $client->connect($host, (int) $port);
            if ($client->sAdd('phpredis', $number) === false) {
                throw new LogicException($client->getLastError());
            }
            return;
        } catch (RedisException $error) {
            if ($attempt === 20) throw $error;
            usleep(100_000);
        }
    }
}

// It ends when its input does.
stream_set_blocking(STDIN, false);
for ($number = 0; fread(STDIN, 1) === '' && !feof(STDIN); $number++) {
    try {
        $library($ports, $number);
        echo "$number\n";
    } catch (Exception $error) {
        echo 'failed: ', get_class($error), ' ', $error->getMessage(), "\n";
    }
    usleep(20_000);
}
