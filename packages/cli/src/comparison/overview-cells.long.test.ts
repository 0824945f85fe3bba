import { readFileSync } from 'node:fs'
import { protocolNamed } from '@quorate/protocols'
import { beforeAll, describe, expect, test } from 'vitest'
import { quorate, quorateJson, type Result, start } from '../testing/command.ts'

// Each cell of `quorate compare` is checked against a `quorate run` of what the row's label says. These runs share
// none of the comparison's code for deployments and trials, so their figures agree only roughly.

const nodes = 7
const logs = ['raft', 'pbft', 'hotstuff']
const protocols = [...logs, 'nakamoto']
/** Regtest's difficulty is constant, so the blocks keep their mean interval. */
const bitcoinSpacing = '--param chain=1 --param targetSpacingSeconds=600'

/** The rows, by their labels. A label and its cells may continue on a second line. */
const labels = {
  participants: ['who may take part'],
  crashes: ['crashes tolerated'],
  attackers: ['attackers tolerated'],
  latency: ['time until final'],
  idleLatency: ['after 10 s idle'],
  throughput: ['payments per second'],
  leaderCrash: ['the leader crashes'],
  outage: ['3 of 7 go offline'],
  split: ['the network splits', 'into 4 and 3 nodes'],
}

let overview: Result
let screen: string
/** The lines of the table, each as its label and its cells. */
let table: string[][]

beforeAll(async () => {
  overview = await start(['compare'], { npm_command: 'start' }).result
  screen = overview.stdout
  const [head = '', ...lines] = screen
    .slice(screen.search(/^ +Raft/m), screen.search(/^\(1\)/m))
    .split('\n')
    .filter((line) => line !== '')
  const starts = [0, ...[...head.matchAll(/(?<= {2})\S/g)].map(({ index }) => index)]
  table = lines.map((line) => starts.map((start, i) => line.slice(start, starts[i + 1]).trim()))
})

function cellOf(row: keyof typeof labels, protocol: string): string {
  const column = 1 + protocols.indexOf(protocol)
  const parts = labels[row].map((label) => table.find(([first]) => first === label)?.[column])
  return parts.join(' ').trim()
}

/** The text of the footnote that a cell refers to. */
function noteOf(cell: string): string {
  const [mark] = /\(\d\)$/.exec(cell) ?? []
  const notes = screen.split(/\n(?! )/).map((note) => note.replace(/\s+/g, ' '))
  return notes.find((note) => note.startsWith(`${mark} `)) ?? ''
}

const unitMs: { readonly [unit: string]: number } = { ms: 1, s: 1_000, min: 60_000 }

function durationMsOf(cell: string): number {
  const [amount, unit = ''] = cell.split(' ')
  return Number(amount) * (unitMs[unit] ?? Number.NaN)
}

/** Later flags override the seven nodes and their network. */
function run(protocol: string, flags: string) {
  const words = `--nodes ${nodes} --network wan --no-shrink ${flags}`.split(' ')
  return quorateJson('run', protocol, ...words)
}

const range = (from: number, count: number) => Array.from({ length: count }, (_, i) => from + i)

/** Whether anything is decided while the first nodes are down from the start. */
async function decidesWithout(protocol: string, crashed: number, all = nodes): Promise<boolean> {
  const length = protocol === 'nakamoto' ? '10min' : '20s'
  const crash = `--fault crash:${range(0, crashed)}@0s`
  const { metrics } = await run(protocol, `--nodes ${all} ${crash} --for ${length}`)
  return metrics.decisions > 0
}

function expectWithin(share: number, shown: number, measured: number): void {
  expect(Math.abs(shown / measured - 1), `${shown} against ${measured}`).toBeLessThan(share)
}

test('npm start prints the overview of the manual, in at most 30 lines of 80 columns', () => {
  const lines = screen.trimEnd().split('\n')
  expect([overview.exitCode, lines.filter((line) => line.length > 80)]).toEqual([0, []])
  expect(lines.length).toBeLessThanOrEqual(30)
  const manual = readFileSync(
    new URL('../../../../docs/design/compare.md', import.meta.url),
    'utf8',
  )
  expect(manual).toContain(`text\n${screen}\`\`\``)
})

test('the table has seven nodes, and no row or column that is not tested here', () => {
  expect(screen).toContain(`for ${nodes} simulated computers`)
  expect(screen).toMatch(/^ +Raft +PBFT +HotStuff +Nakamoto consensus$/m)
  expect(table.map(([label]) => label)).toEqual(Object.values(labels).flat())
})

describe.each(protocols)('%s', (protocol) => {
  test('after 10 s idle: only a client that signs its requests needs two rounds', () => {
    const rounds = protocolNamed(protocol)?.clients?.signs ? 2 : 1
    const activeMs = durationMsOf(cellOf('latency', protocol))
    expectWithin(0.1, durationMsOf(cellOf('idleLatency', protocol)), rounds * activeMs)
  })

  test('who may take part: absent nodes matter only if there is a list of members', async () => {
    const ignoresAbsent = await decidesWithout(protocol, nodes + 1, 2 * nodes + 1)
    expect(cellOf('participants', protocol)).toBe(ignoresAbsent ? 'anyone' : 'known nodes')
  })

  test('crashes tolerated: it decides after that many, and not after one more', async () => {
    const cell = cellOf('crashes', protocol)
    const crashes = cell === 'any number' ? nodes - 1 : Number(cell)
    expect(await decidesWithout(protocol, crashes)).toBe(true)
    expect(await decidesWithout(protocol, crashes + 1)).toBe(false)
  })

  test('3 of 7 go offline', async () => {
    const continues = await decidesWithout(protocol, 3)
    expect(cellOf('outage', protocol)).toBe(continues ? 'continues' : 'waits')
  })
})

/** For each log, a strategy with which one attacker too many breaks it. */
const attacks: { readonly [protocol: string]: string } = {
  raft: 'lying:10%',
  pbft: 'equivocates',
  hotstuff: 'twins:1min',
}

describe.each(logs)('%s', (protocol) => {
  const writes = '--reads 0 --request-size 512B'

  test('attackers tolerated: it holds with that many, and one more breaks it', async () => {
    const cell = cellOf('attackers', protocol)
    const tolerated = cell === 'none' ? 0 : Number(cell)
    const verdictWith = async (count: number) => {
      const attackers = range(0, count).map((node) => `--byzantine ${node}=${attacks[protocol]}`)
      const flags = [...attackers, '--allow-excess-faults --for 20s']
      return (await run(protocol, flags.join(' '))).verdict
    }
    expect(await verdictWith(tolerated)).toBe('held')
    expect(await verdictWith(tolerated + 1)).toBe('violated')
  })

  // The comparison puts a stable leader in the best region, and a run leaves that to chance.
  test('time until final', async () => {
    const { metrics } = await run(protocol, `${writes} --clients 10 --think-time 500ms --for 20s`)
    expectWithin(0.2, durationMsOf(cellOf('latency', protocol)), metrics.latencyMs.p50)
  })

  // The uplink or the processor is the limit on any network. To reach it on wan takes up to 131,072 clients.
  test('payments per second', async () => {
    // On lan, HotStuff's default timeout is shorter than the time to verify a full block.
    const timeout = protocol === 'hotstuff' ? ' --param viewTimeoutMs=1000' : ''
    const load = `${writes} --network lan --bandwidth 1Gbit --clients 512 --think-time 0s${timeout}`
    const early = await run(protocol, `${load} --until 1500`)
    const late = await run(protocol, `${load} --until 4500`)
    const perSecond =
      (late.metrics.decisions - early.metrics.decisions) /
      (late.virtualSeconds - early.virtualSeconds)
    expectWithin(0.25, Number(cellOf('throughput', protocol).replace(',', '')), perSecond)
  })

  // Raft's election timeout is drawn from 1 to 2 s.
  test('the leader crashes', async () => {
    const cell = cellOf('leaderCrash', protocol)
    const { metrics } = await run(protocol, '--fault crash:leader@5s --rate 20 --reads 0 --for 12s')
    expect(cell).toMatch(/ pause$/)
    expectWithin(0.3, durationMsOf(cell), metrics.longestOutageMs)
  })

  test('the network splits into 4 and 3 nodes', async () => {
    const { metrics, properties } = await run(
      protocol,
      '--fault partition:0,1,2|3,4,5,6@0s --for 20s',
    )
    const { examined } = properties.find(
      ({ name }: { name: string }) => name === 'state-machine safety',
    )
    // Only the nodes that have committed an entry are compared.
    const committers = Number(/compared on (\d+) nodes/.exec(examined.text)?.[1] ?? 0)
    expect({ decides: metrics.decisions > 0, committers }).toEqual(
      {
        waits: { decides: false, committers: 0 },
        'larger side continues': { decides: true, committers: 4 },
      }[cellOf('split', protocol)],
    )
  })
})

describe('nakamoto', () => {
  test('attackers tolerated: enough confirmations stop 40% of the power, and not 60%', async () => {
    const depth = '--param confirmations=100 --param attackConfirmations=100'
    const verdictWith = async (power: number) => {
      const attack = `--byzantine 0=double-spend --hash-power ${power},1,1,1,1,1,1`
      return (await run('nakamoto', `${attack} ${depth} --until 400`)).verdict
    }
    expect(cellOf('attackers', 'nakamoto')).toMatch(/^under 50% /)
    expect([await verdictWith(4), await verdictWith(9)]).toEqual(['held', 'violated'])
  })

  // The tolerance is smaller than the 5% by which the median lies below the mean.
  test('time until final is the mean wait for six blocks', async () => {
    const { chain } = await run('nakamoto', `${bitcoinSpacing} --until 8000`)
    const shownMs = durationMsOf(cellOf('latency', 'nakamoto'))
    expectWithin(0.03, shownMs, 6 * 1_000 * chain.intervalSeconds.mean)
  })

  test('payments per second: blocks of 1 MB hold 4,000 payments of 250 bytes', async () => {
    const { chain, virtualSeconds } = await run(
      'nakamoto',
      `${bitcoinSpacing} --param blockBytes=1000000 --until 1000`,
    )
    const perSecond = (4_000 * chain.height) / virtualSeconds
    expectWithin(0.1, Number(cellOf('throughput', 'nakamoto')), perSecond)
  })

  test('the leader crashes: there is none to crash', async () => {
    const { stderr } = await quorate('run', 'nakamoto', '--fault', 'crash:leader@5s')
    expect(cellOf('leaderCrash', 'nakamoto')).toBe('has no leader')
    expect(stderr).toContain('the roles are miner, relay')
  })

  test('the network splits into 4 and 3 nodes: blocks are undone, and every payment becomes final', async () => {
    const cell = cellOf('split', 'nakamoto')
    const split = '--fault partition:0,1,2|3,4,5,6@1h+6h --property convergence'
    const { verdict, chain, metrics } = await run(
      'nakamoto',
      `--param targetSpacingSeconds=600 --workload payments ${split} --for 12h`,
    )
    expect(cell).toMatch(/^forks /)
    expect(noteOf(cell)).toContain('one side’s blocks are undone')
    expect(chain.maxReorgDepth).toBeGreaterThan(6)
    expect([verdict, metrics.givenUp]).toEqual(['held', 0])
  })
})
