// A process that runs one replica at a time, as its parent asks. Its argument is the URL of a release's `quorate/cluster`.
import type * as Cluster from '@quorate/cluster'

export interface OpenOptions {
  readonly members: readonly string[]
  readonly self: number
  readonly directory: string
  readonly version: 1 | 2
  /** Makes the replica diverge: it adds one more to each amount of version 2 that is 1,000 or more. */
  readonly isFlawed?: boolean
  readonly join?: boolean
}

const { createReplica, recoverReplica, restoreReplica }: typeof Cluster = await import(
  process.argv[2] as string
)

/** The commands that this process has run since it opened its replica. */
let commandsSinceOpen = 0
let failure: string | undefined
let warnings: string[] = []
let replica: Awaited<ReturnType<typeof open>>

/** The state has several kinds of value, since both releases must hash and save each alike. */
function machineOf({ version, isFlawed }: Pick<OpenOptions, 'version' | 'isFlawed'>) {
  const state = { total: 0, amounts: new Map<string, bigint>(), last: [Buffer.of(), new Date(0)] }
  const add = (current: typeof state, amount: number, bytes = Buffer.of(amount)) => {
    commandsSinceOpen += 1
    current.amounts.set(`é${amount % 7}`, BigInt(amount))
    current.last = [Buffer.of(Number(Buffer.isBuffer(bytes)), ...bytes), new Date(amount)]
    current.total += amount
    return current.total
  }
  const first = { state, commands: { add } }
  const second = {
    version: 2,
    previous: first,
    migrate: (old: typeof state) => ({ ...old, total: 100 * old.total }),
    state,
    commands: {
      add: (current: typeof state, amount: number, bytes?: Buffer<ArrayBuffer>) =>
        add(current, isFlawed && amount >= 1_000 ? amount + 1 : amount, bytes),
    },
  }
  return version === 1 ? first : second
}

function open(options: OpenOptions) {
  const { members, self, directory, join = false } = options
  return createReplica({
    machine: machineOf(options),
    members,
    self,
    directory,
    join,
    parameters: {
      snapshotEntries: 20,
      trailingEntries: 0,
      electionTimeoutMs: 300,
      electionSpreadMs: 150,
      heartbeatMs: 50,
    },
    timeoutMs: 60_000,
    onEvent({ level, message }) {
      if (level === 'warning') warnings.push(message)
    },
    onFailure(error) {
      failure = error.name
    },
  })
}

const methods = {
  async open(options: OpenOptions) {
    commandsSinceOpen = 0
    failure = undefined
    warnings = []
    replica = await open(options)
  },
  close: () => replica?.close(),
  add: (amount: number) => replica.run.add(amount),
  /** Its entry has the replicas' own format, since JSON has no bytes. */
  addWithBytes: (amount: number) => replica.run.add(amount, Buffer.of(1, 2)),
  read: () => replica.read((state) => state),
  recover: (directories: { from: string; others: string[]; directory: string }) =>
    recoverReplica({ ...directories, machine: machineOf({ version: 1 }) }),
  backup: (path: string) => replica.backup(path),
  restore: (paths: { from: string; directory: string }) =>
    restoreReplica({ ...paths, machine: machineOf({ version: 1 }) }),
  keepThisState: () => replica.keepThisState(),
  status() {
    const { role, machine } = replica.status()
    return { role, ...machine, commandsSinceOpen, failure, warnings }
  },
}

export type Methods = typeof methods

async function answer([name, argument]: [keyof Methods, never]): Promise<void> {
  try {
    process.send?.({ result: await methods[name](argument) })
  } catch (error) {
    process.send?.({ error: String(error) })
  }
}

process.on('message', (call: [keyof Methods, never]) => void answer(call))
