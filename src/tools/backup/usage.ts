/** The text of `aikv-backup --help`. */

export const USAGE = `Usage: aikv-backup COMMAND [OPTION]...

Backs up an AiKv server or cluster, and restores it to a point in time.

  run      --archive PLACE --from URL   take snapshots and archive every write
  snapshot --archive PLACE --from URL   take one backup and exit
  list     --archive PLACE [--json]     show what can be restored
  verify   --archive PLACE              read and check every object
  prune    --archive PLACE --keep TIME  delete what is older
  restore  --archive PLACE --to URL     restore into a running server or cluster
  restore  --rdb FILE... --to URL       the same from plain RDB files

PLACE is a directory or s3://BUCKET[/PREFIX]. URL is
redis://[user@]host[:port], or rediss://... for TLS, and names any node. TIME
is a number with s, m, h or d.

For run and snapshot:
  --keep TIME            delete what no restore of this period needs
  --compress             compress new objects
  --full                 upload all of the first snapshot, even what is stored
  --adopt                treat the server as the archive's source, although
                         nothing shows that it is
  --spool SIZE           memory for writes while storage fails (default 1gb)
  --snapshot-every TIME  time between snapshots (run only; default 24h)
  --interval TIME        time between uploads of writes (run only; default 2s)

For verify:
  --drill                restore into a private server, and report what it holds

For restore:
  --replace              allow deleting the target's data
  --users                restore the ACL users too
  --force                continue although the data is not expected to fit

For restore and verify --drill:
  --time WHEN            14:02 (today), 2026-03-01T14:02:00Z or Unix seconds;
                         local time unless it has a zone (default: the latest)
  --offset N             a replication offset instead
  --shard ID             the shard that the offset belongs to
  --epoch N              the epoch to restore from, if a clock has jumped
  --source HOST:PORT     use the backups of this server or cluster only
  --work-dir DIR         place for temporary files (default: TMPDIR or /tmp)
  --low-memory           prepare the data on disk, with the LSM engine

For connections:
  --endpoint URL         the S3 service (default: AWS_ENDPOINT_URL, or AWS)
  --retry-for TIME       how long list, verify, prune and restore retry a
                         request to S3 (default 5m)
  --cacert FILE          CA certificates to trust for servers and S3 (PEM)
  --cert FILE            client certificate (PEM)
  --key FILE             private key of the client certificate (PEM)
  -h, --help             print this help

Passwords are read from AIKV_FROM_PASSWORD and AIKV_TO_PASSWORD. The
credentials and the region for S3 come from the AWS_* variables, a profile or a
role, as for other AWS tools.

Exit codes: 0 done; 1 a server or the storage is unusable; 2 bad command line;
3 refused, and nothing was changed; 4 restored, except for what is named;
130 interrupted`;
