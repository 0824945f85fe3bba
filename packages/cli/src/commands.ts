import type { Command } from 'commander'

interface CommandEntry {
  /** As the command itself describes it. */
  readonly description: string
  /** Whether an argument may name a protocol in a file, which is then run as code. */
  readonly loadsProtocols?: true
  readonly load: () => Promise<(program: Command) => void>
}

/** The commands. Each is loaded only when it is called, since it imports most of the program. */
export const commands: { readonly [name: string]: CommandEntry } = {
  list: {
    description: 'the catalogue: what each protocol promises, and what can go wrong',
    loadsProtocols: true,
    load: async () => (await import('./commands/list.ts')).addList,
  },
  run: {
    description: 'one simulated run: verdict and figures',
    loadsProtocols: true,
    load: async () => (await import('./commands/run.ts')).addRun,
  },
  lab: {
    description: 'the lab: watch protocols in the browser, and break them by hand',
    loadsProtocols: true,
    load: async () => (await import('./commands/lab.ts')).addLab,
  },
  compare: {
    description: 'the same world for several protocols, one table',
    loadsProtocols: true,
    load: async () => (await import('./commands/compare.ts')).addCompare,
  },
  sweep: {
    description: 'many seeds and parameters: statistics, plots, failing seeds shrunk',
    loadsProtocols: true,
    load: async () => (await import('./commands/sweep.ts')).addSweep,
  },
  reproduce: {
    description: 'published results, measured anew: theirs, ours, the tolerance',
    load: async () => (await import('./commands/reproduce.ts')).addReproduce,
  },
  check: {
    description: 'model-check a protocol: explore every interleaving of a small configuration',
    loadsProtocols: true,
    load: async () => (await import('./commands/check.ts')).addCheck,
  },
  linearizable: {
    description: 'is a recorded history linearizable: as if every operation took one instant',
    load: async () => (await import('./commands/linearizable.ts')).addLinearizable,
  },
  replay: {
    description:
      'a recorded run again, compared event for event with the recording; or a counterexample',
    loadsProtocols: true,
    load: async () => (await import('./commands/replay.ts')).addReplay,
  },
  new: {
    description: 'writes the start of a protocol of your own into this folder',
    load: async () => (await import('./commands/new.ts')).addNew,
  },
  up: {
    description: 'a replicated key-value store on this machine, a process for each node',
    load: async () => (await import('./commands/up.ts')).addUp,
  },
  down: {
    description: 'stops what quorate up has started; the data stay',
    load: async () => (await import('./commands/down.ts')).addDown,
  },
  node: {
    description: 'one node of a replicated service, with its data on disk',
    load: async () => (await import('./commands/node.ts')).addNode,
  },
  get: {
    description: 'reads a key of a running store',
    load: async () => (await import('./commands/key-values.ts')).addGet,
  },
  put: {
    description: 'writes a key of a running store',
    load: async () => (await import('./commands/key-values.ts')).addPut,
  },
  delete: {
    description: 'deletes a key of a running store',
    load: async () => (await import('./commands/key-values.ts')).addDelete,
  },
  watch: {
    description: 'prints each change of a key, until Ctrl-C',
    load: async () => (await import('./commands/key-values.ts')).addWatch,
  },
  status: {
    description: 'who leads a running store, and how far each node is',
    load: async () => (await import('./commands/status.ts')).addStatus,
  },
  members: {
    description: 'lists or changes the members of a running store',
    load: async () => (await import('./commands/members.ts')).addMembers,
  },
  backup: {
    description: 'saves a running store into one file',
    load: async () => (await import('./commands/backup.ts')).addBackup,
  },
  restore: {
    description: 'makes the data of a new cluster from a backup',
    load: async () => (await import('./commands/restore.ts')).addRestore,
  },
  chaos: {
    description: 'real processes under kills, cuts and disk faults: is anything lost?',
    load: async () => (await import('./commands/chaos.ts')).addChaos,
  },
  certificates: {
    description: 'makes TLS certificates for a development cluster',
    load: async () => (await import('./commands/certificates.ts')).addCertificates,
  },
  bitcoin: {
    description: 'a Bitcoin test network; and real headers and blocks, verified',
    load: async () => (await import('./commands/bitcoin.ts')).addBitcoin,
  },
  worker: {
    description: 'does runs for quorate sweep --engine bullmq, on this machine or any other',
    loadsProtocols: true,
    load: async () => (await import('./commands/worker.ts')).addWorker,
  },
  completion: {
    description:
      'prints the script that completes commands with the Tab key, for bash, zsh or fish',
    load: async () => (await import('./commands/completion.ts')).addCompletion,
  },
}

/**
 * Adds all commands. Only the one that is called, or that help is asked for, gets its arguments and
 * flags.
 */
export async function addCommands(program: Command, words: readonly string[]): Promise<void> {
  const called = words.find((word) => !word.startsWith('-') && word !== 'help')
  for (const [name, { description, load }] of Object.entries(commands)) {
    if (name === called) (await load())(program)
    else program.command(name).description(description)
  }
}
