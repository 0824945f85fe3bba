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
  /^(node|etcd) /,
  // service-pages.slow.test.ts runs these against a cluster.
  /^(up|down|get|put|delete|watch|status|members|backup|restore|recover|certificates)\b/,
  /^bitcoin( --(port|seed)|$)/,
  /^run scenario\.yaml/,
  // compare.slow.test.ts checks what it prints.
  /^compare raft --place 5 --clients-in Frankfurt=2,Dallas,Tokyo$/,
  // compare.long.test.ts runs such commands with their files.
  /^compare .*(round-trips\.csv|deployment\.yaml)/,
  // tutorial-page.slow.test.ts runs these in a shell.
  /^test .*--bin (node|broadcast)\.py/,
  // server-tutorial.slow.test.ts runs this.
  /^test \.\/store\.system\.ts/,
  // lock-tutorial.slow.test.ts runs this.
  /^test \.\/billing\//,
  // bitcoind-page.slow.test.ts runs these in a shell.
  /^bitcoin(d|-cli) -regtest -datadir=node/,
  // chain-tutorial.slow.test.ts runs these in a shell.
  /my-chain/,
  /^(submit |chaos --(partition|heal))/,
  // lease-lock-tutorial.slow.test.ts runs these.
  /lease-lock\.ts/,
  // check.deep.long.test.ts and check.simulations.slow.test.ts run these in the repository.
  /^check \.\/bench\/bugs/,
  // exercises.slow.test.ts runs these, with the skeleton and with solutions.
  /^check \.\/my-(raft|paxos)/,
  // user-protocol.slow.test.ts follows those pages.
  /first-come|fixed-leader|^replay run\.trace --events/,
]

const long = [
  /^(sweep|reproduce|compare|chaos) /,
  /^check (?!--model|.*--worlds|raft\+two-votes|ben-or)/,
  /^run flp /,
  /^run nakamoto .*(--nodes 300|selfish-mining|time-warp|block-withholding)/,
  /^run hotstuff(\+| --seed 7| --nodes 31| --byzantine 2=twins| --fault)/,
  /^run pbft( --(fault|nodes|byzantine 0|synchrony).*)?$/,
  /^run raft .*(crash:leader|--network wan)/,
  /^run tendermint(\+valid-value| --seed 1 )/,
]

/** Keyed by command prefix. */
const violated = [
  'bitcoin verify changed.txt',
  'check ./my-protocol.ts',
  'linearizable locks.jsonl',
  'linearizable nil.log',
  'linearizable reads-go-back.jsonl',
  'replay bug.json',
  'replay run.trace --diagram',
  'run byzantine-generals --nodes 3',
  'run flp --protocol byzantine-generals',
  'run nakamoto --network lan --fault delay:1s',
  'run nakamoto --nodes 4 --network lan --byzantine 0=double-spend --hash-power 60',
  'run nakamoto --nodes 4 --network lan --byzantine 0=selfish-mining --hash-power 45',
  'run nakamoto --nodes 4 --network lan --byzantine 0=time-warp --hash-power 90',
  'run nakamoto --nodes 6 --network lan --byzantine 0=eclipse',
  'sweep snowball --nodes 10 --runs 100 --param k=3',
  'run snowball --param k=3',
  'run praos --nodes 4 --param k=5 --byzantine 0=long-range@20min --fault crash:3@0s+21min',
  'run pbft --nodes 3 --byzantine 0=equivocates',
  'run perfect-failure-detector --fault delay',
  'run tendermint --nodes 4 --fault disk-loss',
  'transactions write-skew.jsonl --html',
]

const inconclusive = [
  'run mysticeti+jumps-rounds',
  'run paxos --fault delay:20ms@0s+60s --for 60s --param backoffMs=0',
]

const held = [
  'linearizable nil.log --nil-reads unknown',
  'run praos --nodes 4 --param k=5 --byzantine 0=long-range@20min --fault crash:3@0s+21min --param keyPeriodSlots',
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
  if (begins(held)) return 0
  if (begins(inconclusive)) return 3
  // Planted bugs are found.
  return begins(violated) || /^\w+ [\w-]+\+/.test(command) ? 1 : 0
}
