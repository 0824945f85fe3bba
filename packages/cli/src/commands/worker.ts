import { availableParallelism } from 'node:os'
import { formatInteger } from '@quorate/core/experiments'
import type { Command } from 'commander'
import { exitCodes, UsageError } from '../exit-codes.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { buildId } from '../program.ts'
import { integerFlag } from '../run/run-flags.ts'

interface WorkerFlags {
  readonly redis: string
  readonly threads?: number
  readonly sweep?: string
}

export function addWorker(program: Command): void {
  program
    .command('worker')
    .requiredOption('--redis <url>', 'the Redis or Valkey server that the sweep uses')
    .option(
      '--threads <n>',
      'number of threads (default: one per core)',
      integerFlag('threads', 1, 1_024),
    )
    .option(
      '--sweep <hash>',
      'serve only the sweep with this hash or hash prefix (default: any sweep)',
    )
    // The program loads it before this command begins.
    .option(
      '--protocol <file>',
      'load your own protocol, by the same path as in the sweep, such as ./mine.ts',
    )
    .addHelpText(
      'after',
      `
On Ctrl-C or SIGTERM, the worker returns its unfinished runs to the queue and
exits; a second signal ends it at once. No run is ever lost or counted twice: if
a worker dies, another one takes over its runs after a few seconds. A worker
only serves sweeps that run the same code as it does.

Protect the Redis server with a password or a private network.

Examples:
  quorate worker --redis redis://127.0.0.1:6379
  quorate worker --redis rediss://:PASSWORD@queue.example:6380 --threads 8
  quorate worker --redis redis://127.0.0.1:6379 --protocol ./mine.ts`,
    )
    .action(async (flags: WorkerFlags) => {
      process.exitCode = await serve(flags)
    })
}

async function serve({ redis, threads = availableParallelism(), sweep }: WorkerFlags) {
  if (sweep !== undefined && !/^[0-9a-f]{1,16}$/.test(sweep))
    throw new UsageError(`--sweep is '${sweep}': it must be the hash that the sweep prints`)
  // Imported only here, since it takes long to load.
  const { SweepConsumer } = await import('../sweep/bullmq/sweep-consumer.ts')
  const server = await SweepConsumer.connected(redis, buildId(), threads, sweep)
  process.stderr.write(
    `Serving ${sweep === undefined ? 'any sweep' : `sweep ${sweep}`} at ${server.hostAndPort} with ${threads} ${threads === 1 ? 'thread' : 'threads'}\n`,
  )
  const stop = new AbortController()
  const signals = ['SIGINT', 'SIGTERM'] as const
  const halt = () => {
    for (const signal of signals) process.removeListener(signal, halt)
    stop.abort()
  }
  for (const signal of signals) process.on(signal, halt)
  const progress = new ProgressLine()
  const refresh = setInterval(() => {
    progress.show(() => `${formatInteger(server.done)} runs done, ${server.sweeps} sweeps to serve`)
  }, 250)
  try {
    await server.serve(stop.signal)
  } finally {
    clearInterval(refresh)
    progress.clear()
  }
  process.stderr.write(`Stopped after ${formatInteger(server.done)} runs\n`)
  return exitCodes.held
}
