/**
 * Does plain `quorate test` find ordinary mistakes in Node.js servers? Each of the three servers in `mistakes/` has
 * five mistakes, which were chosen before any run. The search has since been tuned on the torn line, and on no other.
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
import { catalog, type Mistake, type Server } from './mistakes/catalog.ts'
import { confirm } from './mistakes/confirmation/confirm.ts'
import { type SearchResult, search } from './mistakes/search.ts'
import { refuse } from './refuse.ts'
import { sized } from './size.ts'

const target = 'target: 14 of 15, with no correct server blamed'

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
const servers = values.only as Server[]
const mistakeCount = servers.flatMap(mistakesOf).length

if (values.confirm) await confirmAll()
else searchAll()

function mistakesOf(server: Server): readonly Mistake[] {
  return catalog[server].slice(0, sized(Infinity, 1))
}

function searchAll(): void {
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
    `\nfound ${found} of ${mistakeCount}, with ${blamed} of ${servers.length} correct servers blamed (${target})`,
  )
  if (blamed > 0) process.exitCode = 1
}

function describe(result: SearchResult, ifViolated: string, ifHeld: string): string {
  const { verdict, seed, runs, properties } = result
  const violated = properties.find((property) => property.verdict === 'violated')
  if (violated) return `${`${ifViolated} at seed ${seed}`.padEnd(19)} ${violated.name}`
  return `${verdict === 'held' ? ifHeld : verdict} in ${runs.length} ${runs.length === 1 ? 'seed' : 'seeds'}`
}

async function confirmAll(): Promise<void> {
  let confirmed = 0
  for (const server of servers)
    for (const mistake of mistakesOf(server)) {
      const { isConfirmed, detail } = await confirm(mistake)
      if (isConfirmed) confirmed++
      else process.exitCode = 1
      printRow(server, mistake, `${isConfirmed ? 'confirmed' : 'not confirmed'}: ${detail}`)
    }
  console.log(`\nconfirmed ${confirmed} of ${mistakeCount} on real Node.js`)
}

function printRow(server: Server, variant: string, outcome: string): void {
  console.log(`${server.padEnd(7)} ${variant.padEnd(20)} ${outcome}`)
}
