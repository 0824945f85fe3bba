import { comparisonOnlyField } from '@quorate/jobs/settings/comparison-only'
import { type Setting, scenarioVersion, settings, shapeOf } from '@quorate/jobs/settings/settings'
import type { JsonShape } from '@quorate/primitives/json-shape'
import { checkShape } from '@quorate/primitives/json-shape'
import { visibleText } from '@quorate/primitives/visible-text'

/**
 * The description of one simulated run as you write it, before `planOf` validates it and turns it into a `Plan`.
 * It is plain data, and only `protocol` is required. The same scenario gives the same run, event for event, on every
 * machine.
 */
export interface Scenario {
  /**
   * The version of the format, which is 2. A scenario without it that expects a violation keeps the meaning that it had
   * in Quorate 0.8. The command reads a file without a version as version 1.
   */
  readonly version?: number
  /** The protocol's name, such as `raft`. It may include a planted bug: `raft+vote-not-persisted`. */
  readonly protocol: string
  /** A one-line description. */
  readonly title?: string
  /** The random seed (default: 1). */
  readonly seed?: number
  /** The number of nodes (default: depends on the protocol). */
  readonly nodes?: number
  /** A profile (`lan`, `zones`, `wan`, `bitcoin`), or the contents of a network file. */
  readonly network?: string | { readonly [key: string]: unknown }
  /**
   * How many nodes are in each region of the network, as text (`Frankfurt=2,Virginia=1`) or as a map. Clients are
   * placed in the same regions, so `Tokyo=0` adds a region that has only clients.
   */
  readonly regions?: string | { readonly [region: string]: number }
  /** Each node's bandwidth, such as `100Mbit` (default: that of the network). */
  readonly bandwidth?: string
  /**
   * The timing model: `sync`, `partial:5s` (GST at 5 s) or `async`. By default, messages take the network's measured
   * latencies. With `sync:fast`, `sync:slow`, `sync:mixed` or `sync:links`, each message takes no time or the whole of Δ.
   */
  readonly synchrony?: string
  /**
   * The faults to inject, such as `crash:leader@5s+3s`, `partition:0,1|2,3,4@10s+5s` or `loss:5%@0s`. A fault may wait
   * for a trigger instead of a time: `crash:it@elected+1s`.
   */
  readonly faults?: readonly string[]
  /**
   * With `after-faults`, the nodes start after the faults from time 0, which then apply to what they do in `start()`. That
   * is the default wherever it changes `start()`. With `before-faults`, the nodes start first.
   */
  readonly nodeStart?: string
  /**
   * Requests to send at given times or triggers, such as `configure 0,1,2@3s`, `transfer 2@5s`, `put k1 v1@1s`,
   * `get k1 at it@restarted` or, for a chain, `submit alice pays bob 5 at 2@3s`. With `submit#2` in place of `submit`,
   * the transaction has the nonce 2. The rest of the run proceeds normally.
   */
  readonly requests?: readonly string[]
  /**
   * The protocol's own commands, in place of those that the clients of the workload `commands` draw.
   * - `0>2:lock@12ms`: client 0 sends a `lock` to node 2 at 12 ms, or as soon as its previous request has ended.
   * - `0>2:write#3@20ms`: the client draws the fields of a `write` from the seed 3.
   * - `0>1@512ms`: the client's retry goes to node 1.
   * - `0>2:*@5s`: the client draws all further commands itself.
   */
  readonly commands?: readonly string[]
  /** Injects random faults drawn from the seed, then heals them and checks liveness. */
  readonly chaos?: boolean
  /**
   * The only kinds of fault that chaos draws, separated by commas, such as `crash,partition`. It needs `chaos`. Its flag
   * is `--faults`.
   */
  readonly randomFaults?: string
  /** Lets chaos duplicate messages even if the protocol's channels do not. Traces from before version 0.7 need it. */
  readonly chaosDuplicates?: boolean
  /** Gives a synchronous protocol that declares no `clocks` the clock errors of any other. Earlier traces need it. */
  readonly inexactClocks?: boolean
  /** Takes a final ` #N` of a scripted or drawn transaction as its nonce. Files from before version 0.9 need it. */
  readonly nonceInText?: boolean
  /**
   * The Byzantine nodes: `3=silent`, `2=delayed:500ms`, `0=twins`, `1=corrupting:10%`, `1=lying:10%`, or one of the
   * protocol's attacks. Add a time to delay the start of the behaviour: `0=twins@5s`.
   */
  readonly byzantine?: readonly string[]
  /** Allows more Byzantine nodes than the protocol tolerates. */
  readonly allowExcessFaults?: boolean
  /** How long the run lasts in virtual time: `60s`. */
  readonly for?: string
  /** Ends the run after this many decisions: log commands or blocks. */
  readonly until?: number
  /**
   * The client workload: `key-value`, `store`, `proposals`, `payments`, `transactions`, `commands` or `none`. `store`
   * may have a planted bug: `store+read-without-quorum`.
   */
  readonly workload?: string
  /** The number of clients (default: depends on the workload; with `rate`, as many as the rate needs). */
  readonly clients?: number
  /** Closed-loop load: the delay between a reply and the client's next request, such as `20ms`. */
  readonly thinkTime?: string
  /**
   * Open-loop load: the total number of operations per second. Operations become due whether or not earlier operations
   * have completed.
   */
  readonly rate?: number
  /** The share of a key-value workload's operations that only read. */
  readonly reads?: number
  /** The size of a key-value workload's writes, such as `512B` or `4kB` (default: about 12 bytes). */
  readonly requestSize?: string
  /** If true, clients send each read to a random node. In the workload `store`, they also use the store's whole API. */
  readonly variedRequests?: boolean
  /** The protocol's parameters, by name. */
  readonly parameters?: { readonly [name: string]: number }
  /** How the simulator passes messages: `reference`, `frozen` or `encoded`. */
  readonly passing?: string
  /** `default`, `none` (writes are durable at once), or the duration of one fsync, such as `2ms`. */
  readonly disk?: string
  /** The relative hash power of each node (default: equal). */
  readonly hashPower?: readonly number[]
  /** Each node's stake in whole units, for a proof-of-stake protocol (default: 1 each). */
  readonly stakes?: readonly number[]
  /** What the clients of the workload `transactions` wait for: `included` (the default) or `final`. */
  readonly awaits?: string
  /** Adds an administrator that changes the membership and transfers leadership during the run. */
  readonly membershipChanges?: boolean
  /**
   * Manual faults that do not change anything earlier in the run. Adding an intervention changes neither the faults
   * that chaos draws nor the time at which they heal. To inject an intervention after a number of events, write
   * `{ event, fault }`. The time in the text of `fault` is then ignored.
   */
  readonly interventions?: readonly (string | { readonly event: number; readonly fault: string })[]
  /**
   * The properties to check (default: all). A violation of any other property neither ends the run nor affects its
   * verdict.
   */
  readonly properties?: readonly string[]
  /**
   * Every event of the run other than the faults. Anything that is not listed is still pending when the run
   * ends.
   * - `ask:0.1>2:put k1 v1@12ms+1ms`: client 0 sends its operation 1 to node 2.
   * - `deliver:1>0:requestVote@152ms+1ms`: a message that the step at 152 ms sent arrives 1 ms later.
   * - `answer:2>0@14ms+1ms`: node 2 replies to client 0.
   * - `timeout:1:election@150ms`: a timer of node 1 fires.
   */
  readonly steps?: readonly string[]
  /** The expected verdict, optionally for one property. Any other result is a failure. */
  readonly expect?: { readonly verdict: string; readonly property?: string }
  /** The location of the file's JSON Schema, for editors. */
  readonly $schema?: string
}

/** Thrown for an invalid scenario. The one-line message says what is wrong, where, and how to fix it. */
export class ScenarioError extends Error {
  override readonly name = 'ScenarioError'

  constructor(message: string) {
    // The message quotes the input, so line breaks and control characters are escaped.
    super(visibleText(message))
  }
}

/** The protocol's `checkParameters` has refused a scenario. */
export class InconsistentParameters extends ScenarioError {}

/** The type makes sure that the table of settings has exactly the settings of a scenario. */
const described: { readonly [name in keyof Scenario]-?: Setting } = settings

/**
 * The JSON Schema of a scenario. It checks only the shape; `planOf` checks the contents of the strings.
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
 * Turns a RangeError of `decide` into a ScenarioError.
 * @param prefix precedes the message; empty if the message already names the setting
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
 * Validates untrusted data, from a file or a URL, against the JSON Schema of a scenario.
 * @throws ScenarioError that names the field and says how to fix it
 */
export function scenarioFrom(data: unknown): Scenario {
  const keys = typeof data === 'object' && data !== null ? Object.keys(data) : []
  // Most scenarios have only known keys, and each run of a sweep comes through here.
  const forCompare = keys.filter((key) => !Object.hasOwn(settings, key) && comparisonOnlyField(key))
  if (forCompare.length > 0)
    throw new ScenarioError(
      `only quorate compare uses ${forCompare.map((key) => `'${key}'`).join(', ')}: give the scenario to compare, or remove ${forCompare.length === 1 ? 'this setting' : 'these settings'} for a run`,
    )
  const { version } = Object(data)
  if (typeof version === 'number' && version > scenarioVersion)
    throw new ScenarioError(
      `the scenario has version ${version}, and this release of Quorate reads 1 to ${scenarioVersion}: open it with the release that wrote it`,
    )
  checkData(data, scenarioSchema, 'the scenario')
  return data as Scenario
}

/**
 * Validates untrusted data against a shape.
 * @param root the name of the data in error messages
 * @throws ScenarioError that names the field and says how to fix it
 */
export function checkData(data: unknown, shape: JsonShape, root: string): void {
  within('', () => checkShape(data, shape, root))
}
