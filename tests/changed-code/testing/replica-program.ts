// An application with one replica. It calls and reads all the time, and tells its parent every value that it sees.
import { setTimeout as sleep } from 'node:timers/promises'
import type * as Cluster from '@quorate/cluster'
import { idOf, type Sighting } from './ledger.ts'
import type { CommandName, State } from './releases.ts'

export interface Setup {
  /** The URLs of a build's `quorate/cluster`, and of the module that exports the machine. */
  readonly library: string
  readonly release: string
  /** Distinguishes the calls of this process from those of all others. */
  readonly serial: number
  readonly commands: readonly CommandName[]
  readonly options: Pick<
    Cluster.ReplicaOptions<State, never>,
    'members' | 'self' | 'directory' | 'parameters'
  >
}

export type Actions = typeof actions

export type Message =
  | { readonly kind: 'ready' }
  | { readonly kind: 'run' | 'read' | 'stale read'; readonly sightings: readonly Sighting[] }
  | { readonly kind: 'complaint' | 'event'; readonly text: string }
  | { readonly kind: 'answer'; readonly result?: unknown; readonly error?: string }

const send = (message: Message) => new Promise((resolve) => process.send?.(message, resolve))

async function fail(error: Error): Promise<never> {
  await send({ kind: 'complaint', text: String(error) })
  process.exit(2)
}

/** Other errors leave the outcome of a call open, which is normal while replicas stop. */
function noteRefusal(error: Error): void {
  if (error.name === 'RefusedError') void send({ kind: 'complaint', text: String(error) })
}

function noteRefusalAndRetry(error: Error): true {
  noteRefusal(error)
  return true
}

process.on('disconnect', () => process.exit())
const setup: Setup = JSON.parse(process.argv[2] ?? '')
const { createReplica }: typeof Cluster = await import(setup.library)
type Commands = Record<CommandName, (state: State, id: string, amount: number) => string> & {
  fill(state: State, count: number): void
}
const { machine }: { machine: Cluster.Machine<State, Commands> } = await import(setup.release)
const replica = await createReplica({
  ...setup.options,
  machine,
  onEvent: ({ kind, level, message }) => {
    const isComplaint = level === 'warning' && (kind === 'machine' || kind === 'divergence')
    void send({ kind: isComplaint ? 'complaint' : 'event', text: message })
  },
  onFailure: (error) => void fail(error),
}).catch(fail)

let { commands } = setup
let callCount = 0
let latestCall: Promise<void> | undefined
const reported = new Map<string, string>()

async function call(command: CommandName, amount: number): Promise<void> {
  callCount += 1
  const id = idOf(command, amount, `${setup.serial}.${callCount}`)
  await send({ kind: 'run', sightings: [[id, await replica.run[command](id, amount)]] })
}

/** @returns the ids of all records */
async function read(stale: boolean): Promise<string[]> {
  const [records, prices] = await replica.read((state) => [state.records, state.prices] as const, {
    stale,
  })
  const sightings = [...records, ...prices.values()].filter(
    ([id, value]) => reported.get(id) !== value,
  )
  for (const [id, value] of sightings) reported.set(id, value)
  if (sightings.length > 0) await send({ kind: stale ? 'stale read' : 'read', sightings })
  return [...records.keys()]
}

async function repeat(pauseMs: number, step: () => Promise<unknown> | undefined): Promise<never> {
  for (;;) {
    await step()?.catch(noteRefusal)
    await sleep(pauseMs)
  }
}

const actions = {
  /** An edit for only some amounts also changes this call. */
  grantBonus: () => call('grantBonus', 9),
  fill: (count: number) => replica.run.fill(count),
  read: () => read(false),
  keepThisState: () => replica.keepThisState(),
  async pause() {
    commands = []
    await latestCall?.catch(() => {})
  },
  /** Many short timers stretch the second if a busy host does not let this process run. */
  async idleSecond() {
    await read(false)
    for (let i = 0; i < 50; i += 1) await sleep(20)
  },
}

async function close(): Promise<void> {
  await replica.close()
  // Messages keep their order, so the parent then has every value that this process has seen.
  await send({ kind: 'event', text: 'closed' })
  process.exit()
}

async function answer(name: keyof Actions, operand: never): Promise<void> {
  try {
    await send({ kind: 'answer', result: await actions[name](operand) })
  } catch (error) {
    await send({ kind: 'answer', error: String(error) })
  }
}

process.on('SIGTERM', () => void close())
process.on('message', ([name, operand]: [keyof Actions | 'load', never]) => {
  if (name === 'load') commands = operand
  else void answer(name, operand)
})
// Nothing waits for `ready()`, because a replica must not answer wrongly before it either.
void repeat(5, () => {
  const command = commands[callCount % commands.length]
  latestCall = command && call(command, 1 + (callCount % 11))
  return latestCall
})
void repeat(50, () => read(false))
void repeat(20, () => read(true))
// `ready()` fails if nothing vouches for an edit, and succeeds again after `keepThisState()`.
while (await replica.ready().then(() => false, noteRefusalAndRetry)) await sleep(100)
await send({ kind: 'ready' })
