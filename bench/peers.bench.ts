/**
 * Compares Quorate with its peers: runs the same work alternately, checks the answers, and prints the ratio
 * of the times.
 */
import { existsSync } from 'node:fs'
import { availableParallelism, cpus, loadavg } from 'node:os'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { type Comparison, comparisonOf, type Round, runRound } from './peers/comparison.ts'
import { checkout, Missing } from './peers/programs.ts'
import { type Row, rows } from './peers/rows.ts'
import { sized } from './size.ts'

const help = `Usage: npm run bench -- peers [--rows NAME,...] [--rounds N] [--tlc JAR] [--json]

  --rows    only the rows whose names begin with one of these
  --rounds  how often each side runs [2]; short rows run more often
  --tlc     the path of tla2tools.jar, without which the rows of TLC are left out
  --json    one line of JSON for each row, with every measurement

Rows:
${rows.map(({ name, what }) => `  ${name.padEnd(29)}${what}`).join('\n')}

Examples:
  npm run bench -- peers --rows model-checker,history-bad --rounds 5
  npm run bench -- peers --rows model-checker-breadth,spin,held-out,tlc --tlc tla2tools.jar`

const columnWidths = [38, 26, 22, 19, 11, 10, 0]
const { chosen, roundCount, tlcJar, json } = readFlags()

const machine = `${availableParallelism()} cores of ${cpus()[0]?.model}, load ${loadavg()[0]?.toFixed(1)}`
const setup = `${(await checkout()).name}, Node.js ${process.versions.node}, ${machine}`
if (!json) {
  print(`${setup}\n`)
  printCells([
    'what',
    'peer',
    'times as fast',
    'seconds: ours, peer',
    'peak MB',
    'states',
    'peak bytes per state',
  ])
}
for (const row of chosen) {
  try {
    await compare(row)
  } catch (error) {
    const outcome = error instanceof Missing ? 'left out' : 'failed'
    const { message } = error as Error
    if (outcome === 'failed') process.exitCode = 1
    if (json) print(JSON.stringify({ row: row.name, outcome, message }))
    else printCells([row.what, `${outcome}: ${message}`])
  }
}

async function compare({
  name,
  what,
  sides,
  roundFactor = 1,
  clock = 'processorSeconds',
}: Row): Promise<void> {
  showProgress(`${name}: building`)
  const [ours, peer] = await sides(tlcJar)
  const count = sized(roundFactor, 1) * roundCount
  const rounds: Round[] = []
  while (rounds.length < count) {
    showProgress(`${name}: round ${rounds.length + 1} of ${count}`)
    rounds.push(runRound(ours, peer, rounds.length))
  }
  const comparison = comparisonOf(rounds, clock)
  const about = { row: name, outcome: 'measured', setup, against: peer.name, clock }
  if (json) print(JSON.stringify({ ...about, ...comparison, rounds }))
  else printCells([what, peer.name, ...figuresOf(comparison)])
}

function figuresOf({ ratio: { median, least, most }, states, ours, peer }: Comparison): string[] {
  const peakBytesPer = (count: number) =>
    [ours, peer].map(({ peakBytes }) => Math.round(peakBytes / count)).join(', ')
  return [
    `${median.toFixed(2)} (${least.toFixed(2)} to ${most.toFixed(2)})`,
    [ours, peer].map(({ seconds }) => seconds.toPrecision(3)).join(', '),
    peakBytesPer(1e6),
    ...(states === undefined ? [] : [states.toLocaleString('en-US'), peakBytesPer(states)]),
  ]
}

function readFlags() {
  try {
    const { values } = parseArgs({
      options: {
        rows: { type: 'string', default: '' },
        rounds: { type: 'string', default: sized('2', '1') },
        tlc: { type: 'string' },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h' },
      },
    })
    if (values.help) {
      print(help)
      process.exit(0)
    }
    if (!/^[1-9]\d*$/.test(values.rounds))
      throw new Error('--rounds takes a whole number from 1 up')
    const named = values.rows.split(',').flatMap(rowsNamed)
    // npm runs a script in the root of the checkout, and says where the user typed the command.
    const tlcJar = values.tlc && resolve(process.env.INIT_CWD ?? '', values.tlc)
    if (tlcJar !== undefined && !existsSync(tlcJar))
      throw new Error(`--tlc is '${values.tlc}', but there is no such file`)
    const roundCount = Number(values.rounds)
    return { chosen: [...new Set(named)], roundCount, tlcJar, json: values.json }
  } catch (error) {
    process.stderr.write(`peers: ${(error as Error).message}; see --help\n`)
    process.exit(2)
  }
}

function rowsNamed(beginning: string): Row[] {
  const named = rows.filter(({ name }) => name.startsWith(beginning))
  if (named.length === 0) throw new Error(`no row is named like '${beginning}'`)
  return named
}

function printCells(cells: readonly string[]): void {
  print(
    cells
      .map((cell, column) => cell.padEnd(columnWidths[column] as number))
      .join('  ')
      .trimEnd(),
  )
}

function print(line: string): void {
  showProgress('')
  process.stdout.write(`${line}\n`)
}

function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`)
}
