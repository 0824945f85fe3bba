/** The expected outcome of a documented command, and where it is tested. */
interface Expected {
  readonly exitCode: number
  /** Run by the long tests, because it takes more than half a second of CPU time. */
  readonly isLong: boolean
  /** Not run, because it needs servers or the reader's own files. Other tests cover it. */
  readonly isElsewhere: boolean
}

const elsewhere = [
  /--redis/,
  // It serves until Ctrl-C: lab.slow.test.ts runs it.
  /^lab\b/,
  /^bitcoin --port/,
  /^run scenario\.yaml/,
  // compare.slow.test.ts checks what it prints.
  /^compare raft --place 5 --clients-in Frankfurt=2,Dallas,Tokyo$/,
  // compare.long.test.ts runs such commands with their files.
  /^compare .*(round-trips\.csv|deployment\.yaml)/,
  // tutorial-page.long.test.ts runs these in a shell.
  /^test .*--bin (node|broadcast)\.py/,
  // server-tutorial.slow.test.ts runs this.
  /^test \.\/store\.system\.ts/,
  // lock-tutorial.slow.test.ts runs this.
  /^test \.\/billing\//,
  // postgres-tutorial.slow.test.ts runs this.
  /^test \.\/shop\//,
  // bitcoind-page.slow.test.ts runs these in a shell.
  /^bitcoin(d|-cli) -regtest -datadir=node/,
  // chain-tutorial.slow.test.ts runs these in a shell.
  /my-chain/,
  /^(down|get|status|submit|chaos --heal)\b/,
  // network-page.long.test.ts runs this in a shell.
  /^chaos --partition alice/,
  // lease-lock-tutorial.slow.test.ts runs these.
  /lease-lock\.ts/,
  // exercises.slow.test.ts runs these, with the skeleton and with solutions.
  /^check \.\/my-(raft|paxos)/,
  // user-protocol.slow.test.ts follows those pages.
  /first-come|fixed-leader|^replay run\.trace --events/,
]

const long = [
  /^(sweep|reproduce|compare|chaos) /,
  // A quick command replays the counterexample of the check of Paxos.
  /^check (?!paxos\+)/,
  /^run flp /,
  /^run nakamoto .*(selfish-mining|time-warp)/,
  /^run pbft --nodes/,
  /^run raft .*crash:leader/,
]

/** Keyed by command prefix. */
const violated = [
  'bitcoin verify changed.txt',
  'linearizable locks.jsonl',
  'linearizable reads-go-back.jsonl',
  'replay bug.json',
  'replay run.trace --diagram',
  'run byzantine-generals --nodes 3',
  'run flp --protocol byzantine-generals',
  'run nakamoto --nodes 4 --network lan --byzantine 0=double-spend --hash-power 60',
  'run nakamoto --nodes 4 --network lan --byzantine 0=selfish-mining --hash-power 45',
  'run nakamoto --nodes 4 --network lan --byzantine 0=time-warp --hash-power 90',
  'run nakamoto --nodes 6 --network lan --byzantine 0=eclipse',
  'run snowball --param k=3',
  'run praos --nodes 4 --param k=5 --byzantine 0=long-range@20min --fault crash:3@0s+21min',
  'run pbft --nodes 3 --byzantine 0=equivocates',
  'run perfect-failure-detector --fault delay',
  'transactions write-skew.jsonl --html',
]

const inconclusive = [
  'run mysticeti+jumps-rounds',
  'run paxos --fault delay:20ms@0s+60s --for 60s --param backoffMs=0',
]

export function expectedOf(command: string): Expected {
  const begins = (beginnings: readonly string[]) =>
    beginnings.some((beginning) => command.startsWith(beginning))
  const matches = (patterns: readonly RegExp[]) => patterns.some((pattern) => pattern.test(command))
  return {
    exitCode: exitCodeOf(begins, command),
    isLong: matches(long),
    isElsewhere: matches(elsewhere),
  }
}

function exitCodeOf(begins: (beginnings: readonly string[]) => boolean, command: string): number {
  if (begins(inconclusive)) return 3
  // Planted bugs are found.
  return begins(violated) || /^\w+ [\w-]+\+/.test(command) ? 1 : 0
}
