// Package clients tests this project's server with common clients, used as
// applications use them: go-redis, valkey-go and redis-cli here, also with the real Sentinel;
// ioredis, node-redis, BullMQ and valkey-glide in the programs of the folder node;
// redis-py and Celery in those of the folder python; and Sidekiq in the folder ruby.
// The judge of applications (judge_test.go) takes job queues through the faults of a cluster.
//
// Every test of a single server also runs on the real redis-server, which proves its expectations
// right. The tests install the packages of the folder node from their lock file
// into a cache (~/.cache/lockstep/clients), once per lock file. They skip clients
// that the machine does not have, by name.
package clients
