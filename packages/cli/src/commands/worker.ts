import { availableParallelism } from 'node:os'
import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { currentBuild } from '@quorate/user-code/program'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { loadNamedProtocols } from '../protocol-arguments/named-protocols.ts'
import { collect, integerFlag } from '../run/run-flags.ts'

interface WorkerFlags {
  readonly redis: string
  readonly threads?: number
  readonly sweep?: string
  readonly protocol?: string[]
}

export function addWorker(program: Command): void {
  program
    .command('worker')
    .requiredOption(
      '--redis <url>',
      'the Redis or Valkey server that the sweep or check uses (password: in the URL or QUORATE_REDIS_PASSWORD)',
    )
    .option(
      '--threads <n>',
      'number of threads (default: one per core)',
      integerFlag('threads', 1, 1_024),
    )
    .option(
      '--sweep <hash>',
      'serve only the sweep with this hash or hash prefix (default: any sweep or check)',
    )
    .option(
      '--protocol <file>',
      'serve your own protocol instead of the built-in protocols. Give the same path as in the sweep or check, such as ./mine.ts (repeatable)',
      collect,
    )
    .addHelpText(
      'after',
      `
On Ctrl-C, SIGTERM or SIGHUP, the worker returns its unfinished runs to the
queue and exits. A second Ctrl-C ends it at once. No run is ever lost or counted
twice: if a worker dies, another one takes over its runs after a few seconds.

A worker only serves sweeps and checks that run the same code as it does.
Restart it after you edit your protocol or upgrade Quorate. Also restart it
after you change a file or an environment variable that the protocol reads.

Protect the Redis server with a password or a private network.

Examples:
  quorate worker --redis redis://127.0.0.1:6379
  quorate worker --redis rediss://queue.example:6380 --threads 8
  quorate worker --redis redis://127.0.0.1:6379 --protocol ./mine.ts`,
    )
    .action(async (flags: WorkerFlags) => {
      await loadNamedProtocols(flags.protocol ?? [])
      process.exitCode = await serve(flags)
    })
}

async function serve({ redis, threads = availableParallelism(), sweep }: WorkerFlags) {
  if (sweep !== undefined && !/^[0-9a-f]{1,16}$/.test(sweep))
    throw new UsageError(`--sweep is '${sweep}': it must be the hash that the sweep prints`)
  // Imported only here, since it takes long to load.
  const { QueueConsumer } = await import('../worker/queue-consumer.ts')
  const build = currentBuild()
  const server = await QueueConsumer.connected(redis, build, threads, printNotice, sweep)
  const work = sweep === undefined ? 'any sweep or check' : `sweep ${sweep}`
  const protocols = build.files.length === 0 ? 'a built-in protocol' : build.files.join(' and ')
  const done = () =>
    `${formatInteger(server.runs)} runs${server.trials > 0 ? ` and ${pluralize(server.trials, 'trial')}` : ''}`
  await untilInterrupted(async (job) => {
    process.stderr.write(
      `Serving ${work} of ${protocols} at ${server.hostAndPort} with ${pluralize(threads, 'thread')}\n`,
    )
    const refresh = setInterval(() => {
      job.progress(() => `${done()} done, ${pluralize(server.queues, 'queue')} to serve`)
    }, 250)
    await server.serve(job.signal).finally(() => clearInterval(refresh))
  })
  process.stderr.write(`Stopped after ${done()}\n`)
  return exitCodes.held
}
