/** The rows of the table. docs/evidence.md has their results. */
import { globSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { sized } from '../size.ts'
import type { Clock } from './comparison.ts'
import { type Model, paxosWithBug, quorate, smallCommit, spin, tlc } from './model-checkers.ts'
import { checkout, etcdRaft, type Program, porcupine, stateright } from './programs.ts'
import { driver, type Side } from './sides.ts'

export interface Row {
  readonly name: string
  readonly what: string
  /** Default: processor time. */
  readonly clock?: Clock
  /** A row that takes milliseconds varies more, so its rounds are multiplied by this. */
  readonly roundFactor?: number
  /** Builds what the row needs. */
  readonly sides: (tlcJar: string | undefined) => Promise<readonly [ours: Side, peer: Side]>
}

const cores = availableParallelism()
const paxosClients = sized(3, 1)
const paxosModel = ['--model', 'paxos-register', '--param', `clients=${paxosClients}`]

export const rows: readonly Row[] = [
  {
    name: 'model-checker-breadth',
    what: 'Paxos, 3 clients, breadth first',
    sides: exploration('breadth-first', 1),
  },
  {
    name: 'model-checker-depth',
    what: 'Paxos, 3 clients, depth first',
    sides: exploration('depth-first', 1),
  },
  {
    name: 'model-checker-cores',
    what: `Paxos, 3 clients, ${cores} threads, wall time`,
    clock: 'wallSeconds',
    sides: exploration('depth-first', cores),
  },
  {
    name: 'model-checker-threads',
    what: '2 M states, 2 threads, wall time',
    ...twoThreads('paxos', 'two proposers'),
  },
  {
    name: 'model-checker-threads-large',
    what: '10 M states, 2 threads, wall time',
    ...twoThreads(
      'pbft',
      'four replicas, a backup as twins: one for the primary, one for the others',
    ),
  },
  {
    name: 'spin-commit-8',
    what: '2PC, 8 resource managers',
    sides: againstSpin({ file: 'commit', parameters: { MANAGERS: sized(8, 7) }, hashBits: 22 }),
  },
  {
    name: 'spin-commit-9',
    what: '2PC, 9 resource managers',
    sides: againstSpin({ file: 'commit', parameters: { MANAGERS: sized(9, 7) }, hashBits: 25 }),
  },
  {
    name: 'spin-paxos',
    what: 'Paxos, 4 acceptors',
    sides: againstSpin({
      file: 'synod',
      parameters: { ACCEPTORS: sized(4, 3), BUG: 0 },
      hashBits: 25,
    }),
  },
  { name: 'spin-bug', what: 'Paxos with a bug', roundFactor: 3, sides: againstSpin(paxosWithBug) },
  // Do not tune the model checker on these two models. They show whether its speed carries over to others.
  {
    name: 'held-out-disk',
    what: 'held out: crashes and a disk',
    sides: againstSpin({
      file: 'held-out-disk',
      parameters: { TIMEOUTS: sized(4, 1), CRASHES: sized(3, 1) },
      hashBits: 24,
    }),
  },
  {
    name: 'held-out-ordered',
    what: 'held out: ordered channels',
    sides: againstSpin({
      file: 'held-out-ordered',
      parameters: { REQUESTS: sized(7, 3) },
      hashBits: 24,
    }),
  },
  {
    name: 'tlc-commit',
    what: '2PC, 7 resource managers',
    sides: against(smallCommit, (jar) => tlc('Commit', jar)),
  },
  {
    name: 'tlc-bug',
    what: 'Paxos with a bug',
    sides: against(paxosWithBug, (jar) => tlc('Synod', jar)),
  },
  { name: 'raft-single', what: 'Raft in memory, one at a time', sides: steppedRaft(640_000, 1) },
  {
    name: 'raft-batches',
    what: 'Raft in memory, batches of 64',
    sides: steppedRaft(1_920_000, 64),
  },
  {
    name: 'history-etcd',
    what: '102 etcd histories, verdict only',
    ...histories('jepsen/*', 'decide'),
  },
  {
    name: 'history-etcd-why',
    what: '102 etcd histories, with diagnosis',
    ...histories('jepsen/*', 'explain'),
  },
  {
    name: 'history-bad',
    what: '50 clients, violated, verdict only',
    ...histories('kv/c50-bad.txt', 'decide'),
    // Porcupine takes from 5 to 300 ms, by the key that it happens to search first.
    roundFactor: 25,
  },
  {
    name: 'history-bad-why',
    what: '50 clients, violated, with diagnosis',
    ...histories('kv/c50-bad.txt', 'explain'),
  },
  {
    name: 'history-good',
    what: '50 clients, linearizable',
    ...histories('kv/c50-ok.txt', 'decide'),
  },
]

/** A user's model, from the command to the verdict. */
function against(model: Model, peer: (tlcJar: string | undefined) => Side): Row['sides'] {
  return async (tlcJar) => {
    // If the peer is missing, this throws before Quorate is bundled.
    const peerSide = peer(tlcJar)
    return [quorate(model), peerSide]
  }
}

function againstSpin(model: Model): Row['sides'] {
  return against(model, () => spin(model))
}

function exploration(search: string, threads: number): Row['sides'] {
  return async () => [
    await check(paxosModel, search, threads),
    executable(stateright(), [paxosClients, search, threads]),
  ]
}

function twoThreads(protocol: string, world: string): Pick<Row, 'sides' | 'clock'> {
  const inThreads = (count: number) =>
    check([protocol, '--world', sized(world, '1')], 'depth-first', count)
  const sides: Row['sides'] = async () => [
    await inThreads(2),
    { ...(await inThreads(1)), name: 'Quorate in 1 thread' },
  ]
  return { sides, clock: 'wallSeconds' }
}

/** The command `quorate check` itself. */
async function check(world: readonly string[], search: string, threads: number): Promise<Side> {
  const { name, path } = await checkout()
  const program = [
    process.execPath,
    '--import',
    join(path, 'cost-at-exit.js'),
    join(path, 'main.js'),
  ]
  const flags = search === 'depth-first' ? `${search} --threads ${threads}` : search
  const words = ['check', ...world, '--json', '--search', ...flags.split(' ')]
  const answerIn = (output: string) => {
    const [{ verdict, uniqueStates, generatedStates }] = JSON.parse(output).worlds
    return `${verdict}, ${uniqueStates} states, ${generatedStates} generated`
  }
  return driver(name, [...program, ...words], answerIn)
}

function steppedRaft(proposals: number, batch: number): Row['sides'] {
  const words = [sized(proposals, 640), batch]
  return async () => [script(await checkout(), 'step-raft', words), executable(etcdRaft(), words)]
}

/** The histories come with porcupine's module. One of its logs is empty. */
function histories(
  pattern: string,
  task: 'decide' | 'explain',
): Pick<Row, 'sides' | 'roundFactor'> {
  const sides: Row['sides'] = async () => {
    const all = globSync(join(porcupine().moduleFolder, 'test_data', pattern))
    const files = all.filter((file) => statSync(file).size > 0).sort()
    return [
      script(await checkout(), 'check-histories', [task, ...files]),
      executable(porcupine(), files),
    ]
  }
  return { sides, roundFactor: 5 }
}

type Words = readonly (string | number)[]

function script({ name, path }: Program, file: string, words: Words): Side {
  return executable({ name, path: process.execPath }, [join(path, `${file}.js`), ...words])
}

function executable({ name, path }: Program, words: Words): Side {
  return driver(name, [path, ...words.map(String)])
}
