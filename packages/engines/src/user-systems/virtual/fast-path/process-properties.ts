import type { ScriptLaunch } from '../launch/launch.ts'
import { giveUp } from './give-up.ts'

/** A property of a built-in object of which each node has its own value. */
interface Slot {
  readonly owner: Record<string, unknown>
  readonly key: string
  initial(launch: ScriptLaunch): unknown
}

const environment = { ...process.env }
/** Node.js's own listener prints warnings. Its others would install real signal handlers. */
const [printWarning] = process.listeners('warning')

const slotOf = (owner: object, key: string, initial: Slot['initial']): Slot => ({
  owner: owner as Slot['owner'],
  key,
  initial,
})

const slots = [
  slotOf(process, 'env', ({ env }) => environmentWith(env)),
  slotOf(process, 'argv', ({ script, args }) => [process.execPath, script, ...args]),
  slotOf(process, 'execArgv', () => []),
  slotOf(process, '_events', () => ({ __proto__: null, warning: printWarning })),
  slotOf(process, '_eventsCount', () => 1),
  slotOf(process, '_maxListeners', () => undefined),
]

/** One node's environment, arguments, listeners of `process` and default HTTP agents. */
export class ProcessProperties {
  readonly #values: unknown[]

  constructor(values: unknown[]) {
    this.#values = values
  }

  static of(launch: ScriptLaunch): ProcessProperties {
    return new ProcessProperties(slots.map(({ initial }) => initial(launch)))
  }

  /** Only the hosts of a system need these modules. */
  static addHttpAgents(): void {
    for (const id of ['node:http', 'node:https'] as const) {
      const module = process.getBuiltinModule(id)
      const options = { ...Reflect.get(module.globalAgent, 'options') }
      slots.push(slotOf(module, 'globalAgent', () => new module.Agent(options)))
    }
  }

  enter(): void {
    for (const [index, { owner, key }] of slots.entries()) owner[key] = this.#values[index]
  }

  leave(): void {
    for (const [index, { owner, key }] of slots.entries()) this.#values[index] = owner[key]
  }
}

/** Like `process.env`, it turns each value into a string. */
function environmentWith(variables: ScriptLaunch['env']): object {
  return new Proxy<NodeJS.ProcessEnv>(
    { ...environment, ...variables },
    {
      set(target, name, value) {
        if (name === 'TZ') giveUp('a node changed the time zone')
        return Reflect.set(target, name, String(value))
      },
    },
  )
}
