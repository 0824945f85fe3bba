/**
 * Does plain `quorate test` find ordinary mistakes in Node.js servers? The servers in `mistakes/` form three groups,
 * and each group has its own total. All mistakes were chosen before any run.
 *
 * - `ledger`, `feed` and `jobs` have five mistakes each. The search has since been tuned on the torn line, and on no
 *   other.
 * - `events`, `invoices`, `orders` and `flags` have eight mistakes in shutdowns and restarts. All but `events` need
 *   `redis-server` on the `PATH`.
 * - `reminders`, `indexer`, `payouts` and `digests` have ten mistakes in job queues, locks and schedules. The catalog
 *   names a public report for each. All four need `redis-server`.
 *
 * npm run bench -- mistakes [--only SERVER]... [--seed 1] [--cli FILE] [--confirm]
 *
 *   --seed S    the first seed of each search
 *   --cli FILE  the script of the command, such as a bundle, which starts faster than the sources
 *   --confirm   shows each mistake on real Node.js, with real processes and signals, instead of running Quorate
 *
 * The correct server runs the same seeds. If it holds, a violation with a mistake is due to that mistake.
 */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import {
  backgroundMistakes,
  catalog,
  type Mistake,
  ordinaryMistakes,
  restartMistakes,
  type Server,
} from './mistakes/catalog.ts'
import { confirm } from './mistakes/confirmation/confirm.ts'
import { type SearchResult, search } from './mistakes/search.ts'
import { refuse } from './refuse.ts'
import { sized } from './size.ts'

const groups = [
  { title: 'ordinary mistakes', members: ordinaryMistakes, target: '14 of 15' },
  { title: 'mistakes in shutdowns and restarts', members: restartMistakes, target: '7 of 8' },
  {
    title: 'mistakes in queues, locks and schedules',
    members: backgroundMistakes,
    target: '9 of 10',
  },
]

const names = Object.keys(catalog)
const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true, default: sized(names, ['feed']) },
    seed: { type: 'string', default: '1' },
    cli: { type: 'string', default: join(import.meta.dirname, '../packages/cli/bin/quorate.js') },
    confirm: { type: 'boolean', default: false },
  },
})
const unknown = values.only.find((name) => !names.includes(name))
if (unknown !== undefined) refuse(`--only is '${unknown}': choose from ${names.join(', ')}`)
if (!/^[1-9]\d*$/.test(values.seed))
  refuse(`--seed is '${values.seed}': expected a positive integer`)

for (const { title, members, target } of groups) {
  const servers = values.only.filter((name): name is Server => name in members)
  if (servers.length === 0) continue
  console.log(`\n${title}`)
  if (values.confirm) await confirmAll(servers)
  else searchAll(servers, target)
}

function mistakesOf(server: Server): readonly Mistake[] {
  return catalog[server].slice(0, sized(Infinity, 1))
}

function countMistakes(servers: readonly Server[]): number {
  return servers.flatMap(mistakesOf).length
}

function searchAll(servers: readonly Server[], target: string): void {
  let [found, blamed] = [0, 0]
  for (const server of servers) {
    const correct = search(values.cli, values.seed, server)
    if (correct.verdict === 'violated') blamed++
    printRow(server, '(correct)', describe(correct, 'blamed', 'held'))
    for (const mistake of mistakesOf(server)) {
      const result = search(values.cli, values.seed, server, mistake)
      if (result.verdict === 'violated') found++
      printRow(server, mistake, describe(result, 'found', 'missed'))
    }
  }
  console.log(
    `\nfound ${found} of ${countMistakes(servers)}, with ${blamed} of ${servers.length} correct servers blamed (target: ${target}, with no correct server blamed)`,
  )
  if (blamed > 0) process.exitCode = 1
}

function describe(result: SearchResult, ifViolated: string, ifHeld: string): string {
  const { verdict, seed, runs, properties } = result
  const violated = properties.find((property) => property.verdict === 'violated')
  if (violated) return `${`${ifViolated} at seed ${seed}`.padEnd(19)} ${violated.name}`
  return `${verdict === 'held' ? ifHeld : verdict} in ${runs.length} ${runs.length === 1 ? 'seed' : 'seeds'}`
}

async function confirmAll(servers: readonly Server[]): Promise<void> {
  let confirmed = 0
  for (const server of servers)
    for (const mistake of mistakesOf(server)) {
      const { isConfirmed, detail } = await confirm(mistake)
      if (isConfirmed) confirmed++
      else process.exitCode = 1
      printRow(server, mistake, `${isConfirmed ? 'confirmed' : 'not confirmed'}: ${detail}`)
    }
  console.log(`\nconfirmed ${confirmed} of ${countMistakes(servers)} on real Node.js`)
}

function printRow(server: Server, variant: string, outcome: string): void {
  console.log(`${server.padEnd(9)} ${variant.padEnd(20)} ${outcome}`)
}
