import type { Command } from 'commander'

interface CommandEntry {
  /** The heading under which `quorate --help` lists the command. */
  readonly group: string
  readonly description: string
  /** Another name for it, which users know from another program. */
  readonly alias?: string
  /** Whether an argument may name a protocol in a file, which is then run as code. */
  readonly loadsProtocols?: true
  /**
   * Present if the command may run a user's code. A server stays in the same process, since other programs know it by
   * that process. `linearizable` has a process for its model, and the commands for stored data only load the file.
   */
  readonly usersCode?: 'child-process' | 'same-process'
  readonly load: () => Promise<(program: Command) => void>
}

const learn = 'Learn:'
const test = 'Simulate and check:'
const operate = 'Run a replicated key-value store:'
const use = 'Use a running store:'
const useChain = 'Use a running chain:'
const other = 'Other commands:'

/** The commands. Each is loaded only when it is called, since it imports most of the program. */
export const commands: { readonly [name: string]: CommandEntry } = {
  list: {
    group: learn,
    description: 'list the protocols, their guarantees and the available faults',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/list.ts')).addList,
  },
  lab: {
    group: learn,
    description: 'open the book, the lab and the manual in the browser',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/lab.ts')).addLab,
  },
  compare: {
    group: learn,
    description: 'compare protocols on the same network and workload',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/compare.ts')).addCompare,
  },
  reproduce: {
    group: learn,
    description: 'reproduce published results and compare the figures',
    load: async () => (await import('./commands/reproduce.ts')).addReproduce,
  },
  run: {
    group: test,
    description: 'run one deterministic simulation and check its properties',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/run.ts')).addRun,
  },
  sweep: {
    group: test,
    description: 'simulate many seeds and settings, and shrink the failures',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/sweep.ts')).addSweep,
  },
  check: {
    group: test,
    description:
      'find bugs in a protocol: simulate it, model-check small configurations, and sample larger ones',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/check.ts')).addCheck,
  },
  incentives: {
    group: test,
    description: 'test your own chain: its pace, when cheating pays, and when a payment is safe',
    usersCode: 'child-process',
    load: async () => (await import('./commands/incentives.ts')).addIncentives,
  },
  replay: {
    group: test,
    description: 'replay or inspect a recorded trace or a counterexample',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/replay.ts')).addReplay,
  },
  linearizable: {
    group: test,
    description: 'check a recorded history for linearizability',
    usersCode: 'same-process',
    load: async () => (await import('./commands/linearizable.ts')).addLinearizable,
  },
  transactions: {
    group: test,
    description: 'check a recorded history of transactions for isolation anomalies',
    load: async () => (await import('./commands/transactions.ts')).addTransactions,
  },
  test: {
    group: test,
    description:
      'test ordinary Node.js servers, or nodes in any language with Maelstrom’s workloads',
    usersCode: 'child-process',
    load: async () => (await import('./commands/test.ts')).addTest,
  },
  new: {
    group: test,
    description: 'create a starter file for your own protocol, chain or node',
    load: async () => (await import('./commands/new.ts')).addNew,
  },
  worker: {
    group: test,
    description: 'do the work of distributed sweeps and checks',
    loadsProtocols: true,
    usersCode: 'child-process',
    load: async () => (await import('./commands/worker.ts')).addWorker,
  },
  up: {
    group: operate,
    description: 'start a local cluster, with one process per node',
    usersCode: 'same-process',
    load: async () => (await import('./commands/up.ts')).addUp,
  },
  down: {
    group: operate,
    description: 'stop a local cluster and keep its data',
    load: async () => (await import('./commands/down.ts')).addDown,
  },
  node: {
    group: operate,
    description: 'run one node of a cluster',
    usersCode: 'same-process',
    load: async () => (await import('./commands/node.ts')).addNode,
  },
  etcd: {
    group: operate,
    description: "run one node in place of etcd, with etcd's flags",
    load: async () => (await import('./commands/etcd.ts')).addEtcd,
  },
  status: {
    group: operate,
    description: "show the leader and each node's progress, or a chain's heads",
    load: async () => (await import('./commands/status.ts')).addStatus,
  },
  members: {
    group: operate,
    description: 'list or change the members of a cluster',
    load: async () => (await import('./commands/members.ts')).addMembers,
  },
  backup: {
    group: operate,
    description: 'save the store to a file',
    usersCode: 'same-process',
    load: async () => (await import('./commands/backup.ts')).addBackup,
  },
  restore: {
    group: operate,
    description: "create a new cluster's data from a backup",
    usersCode: 'same-process',
    load: async () => (await import('./commands/restore.ts')).addRestore,
  },
  recover: {
    group: operate,
    description: 'create a new cluster from the survivors after a majority is lost',
    usersCode: 'same-process',
    load: async () => (await import('./commands/recover.ts')).addRecover,
  },
  certificates: {
    group: operate,
    description: 'generate TLS certificates for a development cluster',
    load: async () => (await import('./commands/certificates.ts')).addCertificates,
  },
  chaos: {
    group: operate,
    description: 'inject crashes, partitions and disk faults into real processes',
    usersCode: 'child-process',
    load: async () => (await import('./commands/chaos.ts')).addChaos,
  },
  get: {
    group: use,
    description: 'read a key',
    load: async () => (await import('./commands/key-values.ts')).addGet,
  },
  put: {
    group: use,
    description: 'write a key',
    load: async () => (await import('./commands/key-values.ts')).addPut,
  },
  delete: {
    group: use,
    description: 'delete a key',
    alias: 'del',
    load: async () => (await import('./commands/key-values.ts')).addDelete,
  },
  watch: {
    group: use,
    description: 'print each change to a key until Ctrl-C',
    load: async () => (await import('./commands/key-values.ts')).addWatch,
  },
  submit: {
    group: useChain,
    description: 'send a transaction, and wait until it is included or final',
    load: async () => (await import('./commands/submit.ts')).addSubmit,
  },
  bitcoin: {
    group: other,
    description: 'run a Bitcoin regtest node, join a private network, or verify real blocks',
    load: async () => (await import('./commands/bitcoin.ts')).addBitcoin,
  },
  bitcoind: {
    group: other,
    description: 'run the regtest node in place of bitcoind, with its flags',
    load: async () => (await import('./commands/bitcoind.ts')).addBitcoind,
  },
  'bitcoin-cli': {
    group: other,
    description: "call a regtest node, with bitcoin-cli's flags",
    load: async () => (await import('./commands/bitcoin-cli.ts')).addBitcoinCli,
  },
  completion: {
    group: other,
    description: 'print a tab completion script for bash, zsh or fish',
    load: async () => {
      const { addCompletion } = await import('./commands/completion.ts')
      return (program) =>
        addCompletion(program, (fullProgram) => addCommands(fullProgram, () => true))
    },
  },
}

/**
 * Adds all commands to the program.
 * @param shouldLoad whether a command gets its arguments, flags and action, or only its line in the help
 */
export async function addCommands(
  program: Command,
  shouldLoad: (name: string) => boolean,
): Promise<void> {
  for (const [name, { group, description, alias, usersCode, load }] of Object.entries(commands)) {
    const isLoaded = shouldLoad(name) || (alias !== undefined && shouldLoad(alias))
    if (isLoaded) (await load())(program)
    else program.command(name)
    const command = program.commands.at(-1)?.description(description).helpGroup(group)
    if (alias !== undefined) command?.alias(alias)
    if (isLoaded && usersCode && command)
      (await import('./process/call-limit-flag.ts')).addCallLimit(command)
  }
  program.commandsGroup(other).helpCommand('help [command]', 'show the help for a command')
}
