// The mistakes were chosen before any run of Quorate, so do not alter or replace them.

export const ordinaryMistakes = {
  ledger: ['torn-line', 'no-fsync', 'check-then-act', 'new-key-per-retry', 'keys-not-recovered'],
  feed: ['partial-line', 'no-error-listener', 'reconnect-on-end', 'no-heartbeat', 'backlog-race'],
  jobs: ['overwrite', 'concurrent-saves', 'lease-not-checked', 'timers-not-restored', 'split-utf8'],
} as const

export const restartMistakes = {
  events: ['flush-before-drain', 'flush-skipped'],
  invoices: ['early-release'],
  orders: ['script-not-reloaded', 'new-consumer-name', 'stale-lock-file'],
  flags: ['no-reload', 'version-rollback'],
} as const

/**
 * Mistakes in job queues, locks, elections and schedules. The servers are our own code. A mistake follows its report
 * closely if it has the report's cause and symptom, although the report may be about another language.
 */
export const backgroundMistakes = {
  reminders: [
    // The poller sees that a list of delayed jobs is empty and deletes it, with a job that has arrived in between.
    // Closely follows https://github.com/resque/resque-scheduler/issues/46
    'cleanup-race',
    // Two pollers read the same due job, and both enqueue it.
    // Closely follows https://github.com/laravel/framework/pull/5707
    'promoted-twice',
    // An error during an outage of Redis ends the polling loop, while the process keeps running.
    // Loosely follows https://github.com/taskforcesh/bullmq/issues/1181, which has the symptom but guesses the cause.
    'poller-stops',
  ],
  indexer: [
    // A unique job is pushed and then marked as queued. If a worker takes the job in between, the mark stays for ever.
    // Closely follows https://github.com/resque/resque-loner/pull/20
    'marked-after-push',
    // A restarted worker has its old name and renews the old heartbeat, so nobody recovers the jobs that it had taken.
    // Closely follows https://github.com/pragmaplatform/oxana/issues/154
    'same-worker-name',
    // A tenant's concurrency counter is not decremented if the worker dies, so the tenant stays at its limit.
    // Closely follows https://github.com/praekeltfoundation/vumi-go/issues/541, which counts connections, not jobs.
    'slot-leak',
  ],
  payouts: [
    // A renewal takes an expired lock again, although another worker has held the lock in between.
    // Closely follows https://github.com/swarthy/redis-semaphore/issues/175
    'silent-reacquire',
    // A failed attempt to acquire the lock resets its expiry, so the lock of a dead holder never expires.
    // Closely follows https://github.com/rogermadjos/node-mutex/issues/2
    'waiter-extends-lock',
  ],
  digests: [
    // A leader that cannot renew its lease only logs the failure, and neither steps down nor campaigns again.
    // Closely follows https://github.com/triggerdotdev/trigger.dev/issues/3428
    'lost-lease-ignored',
    // A new leader computes the next run from the current time, and so skips a run that was due while nobody led.
    // Loosely follows https://github.com/node-cron/node-cron/issues/209, which is about a restart of a single process.
    'missed-run',
  ],
} as const

/** The mistakes of each server. */
export const catalog = { ...ordinaryMistakes, ...restartMistakes, ...backgroundMistakes }

export type Server = keyof typeof catalog
export type MistakeOf<Name extends Server> = (typeof catalog)[Name][number]
export type Mistake = MistakeOf<Server>

/** The variable `MISTAKE` switches one mistake on. Without the variable, the servers and clients are correct. */
export function hasMistake(name: Mistake): boolean {
  return process.env.MISTAKE === name
}
