import type { JsonShape } from '../../model/json-shape.ts'
import { checkShape } from '../../model/json-shape.ts'
import { visibleText } from '../../model/visible-text.ts'
import { type Setting, settings, shapeOf } from '../../settings/settings.ts'

/**
 * A scenario: everything that decides a run, as data. The same scenario gives the same run, event
 * for event, on every machine. All but the protocol has a sensible value when it is left out.
 */
export interface Scenario {
  /** `raft`, or a planted bug of it: `raft+vote-not-persisted`. */
  readonly protocol: string
  /** One line for people. */
  readonly title?: string
  readonly seed?: number
  readonly nodes?: number
  /** A profile (`lan`, `zones`, `wan`, `bitcoin`), or a network of one's own. */
  readonly network?: string | { readonly [key: string]: unknown }
  /** `sync`, `partial:5s` (an adversary schedules until then) or `async`; left out, the network as measured. */
  readonly synchrony?: string
  /** `crash:leader@5s+3s`, `partition:0,1|2,3,4@10s+5s`, `loss:5%@0s`; at a trigger: `crash:it@elected+1s`. */
  readonly faults?: readonly string[]
  /**
   * Requests at given times or triggers, in a run that otherwise goes on normally:
   * `configure 0,1,2@3s`, `transfer 2@5s`, `put k1 v1@1s`, `get k1 at it@restarted`.
   */
  readonly requests?: readonly string[]
  /** Draw faults, and their rates, from the seed; then heal and demand progress. */
  readonly chaos?: boolean
  /** `3=silent`, `2=delayed:500ms`, `0=twins`, `1=corrupting:10%`, or an attack of the protocol's own. From a time on: `0=twins@5s`. */
  readonly byzantine?: readonly string[]
  /** Allows more Byzantine nodes than the protocol tolerates. */
  readonly allowExcessFaults?: boolean
  /** How long the run lasts in virtual time: `60s`. */
  readonly for?: string
  /** Ends the run after so many decisions: commands of a log, blocks of a chain. */
  readonly until?: number
  /** `key-value`, `store` (or a planted bug of it, `store+read-without-quorum`), `proposals`, `payments` or `none`. */
  readonly workload?: string
  readonly clients?: number
  /** What a client waits between an answer and its next request: `20ms`. */
  readonly thinkTime?: string
  /** Operations a second of all clients together, due whether or not earlier ones were answered: an open loop. */
  readonly rate?: number
  /** The share of a key-value workload's operations that only read. */
  readonly reads?: number
  /** Clients send each read to a random node, and the clients of `store` use its whole API. */
  readonly variedRequests?: boolean
  /** The protocol's own numbers, by name. */
  readonly parameters?: { readonly [name: string]: number }
  /** How messages pass: `reference`, `frozen` or `encoded`. */
  readonly passing?: string
  /** `none` (writes are durable at once), `usual`, or the time of one sync: `2ms`. */
  readonly disk?: string
  /** The hash power of each node as shares; left out, all have the same. */
  readonly hashPower?: readonly number[]
  /** Let an administrator change the members, and hand over the leadership, while the run goes on. */
  readonly membershipChanges?: boolean
  /**
   * Faults that somebody adds by hand. They leave everything before them as it was: chaos draws the
   * same, and heals at the same time. One may also strike after so many events; the time in its text
   * is then ignored.
   */
  readonly interventions?: readonly (string | { readonly event: number; readonly fault: string })[]
  /**
   * All that happens besides the faults: what clients ask, which messages and answers arrive, which
   * timers go off. `ask:0.1>2:put k1 v1@12ms+1ms` (client 0's operation 1, of node 2),
   * `deliver:1>0:requestVote@152ms+1ms` (sent at 152 ms, by the step of that time),
   * `answer:2>0@14ms+1ms` (to client 0), `timeout:1:election@150ms`. Nothing else happens: what is
   * not listed is still to come when the run ends.
   */
  readonly steps?: readonly string[]
  /** What the run should show, and of which property; anything else makes it fail. */
  readonly expect?: { readonly verdict: string; readonly property?: string }
  /** Where the JSON Schema of the file is, for editors. */
  readonly $schema?: string
}

/** A scenario that cannot be run. The message is one line that says what is wrong, where, and what would be right. */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError'

  constructor(message: string) {
    // The message quotes what was given, so line breaks and control characters are written out.
    super(visibleText(message))
  }
}

/** The type makes sure that the table of settings has exactly the settings of a scenario. */
const described: { readonly [name in keyof Scenario]-?: Setting } = settings

/**
 * The JSON Schema of a scenario file, for editors and validators: `docs/scenario.schema.json` is a
 * copy. It checks the shape; `planOf` checks what the texts say.
 */
export const scenarioSchema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'Quorate scenario',
  description: 'Everything that decides a simulated run. The same scenario gives the same run.',
  type: 'object',
  required: ['protocol'],
  additionalProperties: false,
  properties: Object.fromEntries(
    Object.entries(described).map(([field, setting]) => [field, shapeOf(setting)]),
  ) as { readonly [name in keyof typeof described]: JsonShape } & {
    readonly [name: string]: JsonShape
  },
} as const satisfies JsonShape & { readonly $schema: string; readonly title: string }

/**
 * Turns the RangeError of `decide` into a ScenarioError.
 * @param prefix put before the reason, unless that names its place itself
 */
export function within<T>(prefix: string, decide: () => T): T {
  try {
    return decide()
  } catch (error) {
    if (error instanceof RangeError) throw new ScenarioError(prefix + error.message)
    throw error
  }
}

/**
 * Checks that data from outside (a file, a page's address) has the shape of a scenario, by its JSON Schema.
 * @throws ScenarioError that names the place and says what would be right
 */
export function scenarioFrom(data: unknown): Scenario {
  checkData(data, scenarioSchema, 'the scenario')
  return data as Scenario
}

/**
 * Checks that data from outside has a shape.
 * @param root what the data is
 * @throws ScenarioError that names the place and says what would be right
 */
export function checkData(data: unknown, shape: JsonShape, root: string): void {
  try {
    checkShape(data, shape, root)
  } catch (error) {
    if (error instanceof RangeError) throw new ScenarioError(error.message)
    throw error
  }
}
