<?php
// Does what the requests of a PHP application do: each updates a session, and reads
// Symfony's tag-aware cache. As by default, neither connection outlives the request.
// bench/load/client_program.ts describes the protocol.

use Symfony\Component\Cache\Adapter\RedisAdapter;
use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;

require 'Symfony/Component/Cache/autoload.php';

const USERS = 100;
const ITEMS = 20;
const READS_PER_REQUEST = 3;
const REQUESTS_PER_SAVE = 5;

function check(bool $isSo, string $problem): void
{
    if (!$isSo) {
        throw new RuntimeException($problem);
    }
}

function updateSession(int $request): void
{
    session_id('user' . $request % USERS);
    check(session_start(), 'a session did not start');
    $visits = $_SESSION['visits'] ?? 0;
    check($visits === intdiv($request, USERS), 'a session lost a write');
    $_SESSION = ['visits' => $visits + 1, 'profile' => str_repeat('x', 300)];
    check(session_write_close(), 'a session was not written');
}

function contentOf(int $item): string
{
    return str_pad("$item", 1000, 'x');
}

function save(RedisTagAwareAdapter $cache, int $item): void
{
    $entry = $cache->getItem("item$item")->set(contentOf($item));
    check($cache->save($entry->tag('pages')->expiresAfter(86400)), 'an item was not saved');
}

function openCache(string $address): RedisTagAwareAdapter
{
    return new RedisTagAwareAdapter(RedisAdapter::createConnection("redis://$address"));
}

function useCache(RedisTagAwareAdapter $cache, int $request): void
{
    for ($read = 0; $read < READS_PER_REQUEST; $read++) {
        $item = ($request + $read) % ITEMS;
        check($cache->getItem("item$item")->get() === contentOf($item), 'an item was lost');
    }
    if ($request % REQUESTS_PER_SAVE === 0) {
        save($cache, intdiv($request, REQUESTS_PER_SAVE) % ITEMS);
    }
}

/** Answers the runner until a time in nanoseconds, and exits when it closes the input. */
function answerRunner(float $untilNs, int $completed): void
{
    do {
        [$input, $none] = [[STDIN], null];
        $waitUs = max(0, (int) (($untilNs - hrtime(true)) / 1000));
        if (stream_select($input, $none, $none, 0, $waitUs) > 0) {
            if (fgets(STDIN) === false) {
                exit(0);
            }
            fwrite(STDOUT, "$completed\n");
        }
    } while (hrtime(true) < $untilNs);
}

$address = '127.0.0.1:' . getenv('BENCH_PORT');
ini_set('display_errors', 'stderr');
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', "tcp://$address");
ini_set('session.use_cookies', '0');
ini_set('session.cache_limiter', '');

for ($item = 0; $item < ITEMS; $item++) {
    save(openCache($address), $item);
}
$intervalNs = 1e9 / (float) getenv('BENCH_RATE');
$startNs = hrtime(true);
for ($request = 0;; $request++) {
    answerRunner($startNs + $request * $intervalNs, $request);
    updateSession($request);
    useCache(openCache($address), $request);
    // The end of a request frees everything, and so closes the cache's connection.
    gc_collect_cycles();
}
