/**
 * The regtest node and private Bitcoin networks, as real processes of the bundled command that users install. Each part
 * describes its method in `bitcoin/PART.ts`. A missed target is marked, and makes the exit code 1.
 *
 *   --only PART,...  runs only these parts
 *
 * All parts together take about half an hour. All but `regtest` need Linux, and `agreement` and `pace` need 5 GB of
 * free memory.
 */
import { parseArgs } from 'node:util'
import { refuse } from './refuse.ts'

// The imports are lazy, so that `--only regtest` also runs against a commit that has no private networks.
const parts = {
  regtest: async () => (await import('./bitcoin/regtest.ts')).measure(),
  payment: async () => (await import('./bitcoin/payment.ts')).measure(),
  idle: async () => (await import('./bitcoin/idle.ts')).measure(),
  join: async () => (await import('./bitcoin/join.ts')).measure(),
  agreement: async () => (await import('./bitcoin/agreement.ts')).measure(),
  shares: async () => (await import('./bitcoin/shares.ts')).measure(),
  pace: async () => (await import('./bitcoin/pace.ts')).measure(),
}

const names = Object.keys(parts)
const { only } = parseArgs({ options: { only: { type: 'string' } } }).values
const chosen = only?.split(',') ?? names
const unknown = chosen.find((name) => !names.includes(name))
if (unknown !== undefined) refuse(`--only has '${unknown}': the parts are ${names.join(', ')}`)
if (process.platform !== 'linux' && only !== 'regtest')
  refuse('the benchmarks of private networks need Linux: add --only regtest')

for (const [name, measure] of Object.entries(parts)) {
  if (!chosen.includes(name)) continue
  process.stdout.write(`\n${name}\n`)
  await measure()
}
