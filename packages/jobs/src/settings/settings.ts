import type { JsonShape } from '@quorate/primitives/json-shape'
import { storeBugs } from './store-bugs.ts'

/** The version of the format of scenarios that this release writes. */
export const scenarioVersion = 2

/** The type of a setting's value. `setting-text.ts` parses and formats each. */
type Content =
  /** A keyword, or a number with its unit. Case and spaces are ignored. */
  | { readonly kind: 'text' }
  /** Free text, kept verbatim. */
  | { readonly kind: 'note' }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  /** An integer from `least` to `most`. */
  | { readonly kind: 'whole'; readonly least: number; readonly most?: number }
  | { readonly kind: 'decimal'; readonly least: number; readonly most: number }
  | { readonly kind: 'switch' }
  /** A list of texts, one per flag. In a file, `items` may allow other values too. */
  | {
      readonly kind: 'texts'
      readonly items?: JsonShape
      /** Spaces and capitals are kept, because they are part of keys and values. */
      readonly verbatim?: boolean
    }
  /** A number for each node, none negative. */
  | { readonly kind: 'shares' }
  /** Numbers by name. */
  | { readonly kind: 'parameters' }
  /** The name of a protocol, which may be a user's. */
  | { readonly kind: 'protocol' }
  /** The name of a network, or a network as data. */
  | { readonly kind: 'network' }
  /** A number of nodes for each region, as text or as a map. Names keep their spaces and capitals. */
  | { readonly kind: 'regions' }
  /** Structured data, which only a file can give. */
  | { readonly kind: 'data'; readonly shape: JsonShape }

/** A setting of a scenario. */
export type Setting = Content & {
  /** The help text of the flag, and the description in the JSON Schema. */
  readonly what: string
  /** Its name as a flag and in a page's address. A setting without one can only be set in files. */
  readonly name?: string
  /** The placeholder for its value in the help. */
  readonly value?: string
}

/**
 * Every setting of a scenario, by its key, in display order. The command's flags, the lab's address and
 * form, the JSON Schema of scenario files and the replay command are all generated from this table.
 */
export const settings = {
  version: {
    kind: 'whole',
    least: 1,
    most: scenarioVersion,
    what: 'the version of the format. A file without a version has the version 1',
  },
  protocol: {
    kind: 'protocol',
    name: 'protocol',
    what: 'a protocol, optionally with a planted bug: raft, raft+vote-not-persisted',
  },
  title: { kind: 'note', what: 'a one-line description' },
  nodes: {
    kind: 'whole',
    name: 'nodes',
    value: '<n>',
    least: 1,
    most: 10_000,
    what: 'number of nodes (default: depends on the protocol)',
  },
  seed: {
    kind: 'whole',
    name: 'seed',
    value: '<s>',
    least: 0,
    what: 'random seed (default: 1)',
  },
  network: {
    kind: 'network',
    name: 'network',
    value: '<name|file>',
    what: 'lan, zones, wan, bitcoin, or a file of round-trip times between regions (default: bitcoin for proof of work, wan for proof of stake, and lan otherwise)',
  },
  regions: {
    kind: 'regions',
    name: 'regions',
    value: '<name=n,...>',
    what: 'how many nodes are in each region of the network, such as Frankfurt=2,Virginia=2,Singapore=1. A region with 0 nodes has only clients',
  },
  bandwidth: {
    // Its case tells bits from bytes.
    kind: 'note',
    name: 'bandwidth',
    value: '<rate>',
    what: 'each node’s bandwidth, such as 100Mbit (default: that of the network)',
  },
  synchrony: {
    kind: 'text',
    name: 'synchrony',
    value: '<model>',
    what: 'timing model: sync, async, or partial:GST, such as partial:5s. With sync:fast, sync:slow, sync:mixed or sync:links, each message takes no time or the whole bound (default: the network’s measured latencies)',
  },
  faults: {
    kind: 'texts',
    name: 'fault',
    value: '<spec>',
    what: 'a fault to inject, such as crash:leader@5s+3s, loss:5%@0s or crash:it@elected+1s',
  },
  nodeStart: {
    kind: 'choice',
    name: 'node-start',
    value: '<when>',
    choices: ['after-faults', 'before-faults'],
    what: 'whether the nodes start after the faults from time 0, which then apply to start(): after-faults or before-faults (default: after-faults, if that changes start())',
  },
  requests: {
    kind: 'texts',
    name: 'request',
    value: '<spec>',
    verbatim: true,
    what: 'a request to send at a given time or trigger, such as "put k1 v1@1s", "get k1 at 2@4s", "transfer 2@5s", "configure 0,1,2@3s" or, for a chain, "submit alice pays bob 5 at 2@3s". With "submit#2", the transaction has the nonce 2',
  },
  nonceInText: {
    kind: 'switch',
    name: 'nonce-in-text',
    what: 'take a final " #N" of a scripted or drawn transaction as its nonce, to repeat a run from before version 0.9',
  },
  commands: {
    kind: 'texts',
    name: 'command',
    value: '<spec>',
    verbatim: true,
    what: 'one of the protocol’s own commands, in place of those that the clients draw. With "0>2:lock@12ms", client 0 sends a lock to node 2 at 12 ms',
  },
  chaos: {
    kind: 'switch',
    name: 'chaos',
    what: 'inject random faults, then heal them and check liveness',
  },
  randomFaults: {
    kind: 'text',
    name: 'faults',
    value: '<kinds>',
    what: 'kinds of random fault to which chaos is limited, such as crash,partition',
  },
  chaosDuplicates: {
    kind: 'switch',
    name: 'chaos-duplicates',
    what: "let chaos duplicate messages even if the protocol's channels do not, as it did before version 0.7",
  },
  inexactClocks: {
    kind: 'switch',
    what: 'let clocks drift and jump even if the protocol is synchronous and declares no clocks, as in the files of earlier releases',
  },
  byzantine: {
    kind: 'texts',
    name: 'byzantine',
    value: '<node=strategy>',
    what: 'make a node Byzantine: 3=silent, 2=delayed:500ms, 0=twins, 1=corrupting:10%, 1=lying:10%, or one of the protocol’s attacks. To start the behaviour later, add a time: 0=twins@5s',
  },
  allowExcessFaults: {
    kind: 'switch',
    name: 'allow-excess-faults',
    what: 'allow more Byzantine nodes than the protocol tolerates',
  },
  for: {
    kind: 'text',
    name: 'for',
    value: '<time>',
    what: 'duration in virtual time, such as 60s',
  },
  until: {
    kind: 'whole',
    name: 'until',
    value: '<n>',
    least: 1,
    what: 'stop after this many decisions: log commands or blocks',
  },
  workload: {
    kind: 'choice',
    name: 'workload',
    value: '<name>',
    choices: [
      'key-value',
      'proposals',
      'payments',
      'transactions',
      'commands',
      'none',
      'store',
      'store+bursts',
      'store+emptied-members',
      'store+unanimous-first-election',
      ...storeBugs.map((bug) => `store+${bug}`),
    ],
    what: 'client workload: key-value, store, proposals, payments, transactions, commands or none',
  },
  clients: {
    kind: 'whole',
    name: 'clients',
    value: '<n>',
    least: 0,
    most: 10_000,
    what: 'number of clients (default: depends on the workload, or as many as the given rate needs)',
  },
  thinkTime: {
    kind: 'text',
    name: 'think-time',
    value: '<time>',
    what: 'delay between a reply and the client’s next request, such as 20ms',
  },
  rate: {
    kind: 'decimal',
    name: 'rate',
    value: '<n>',
    least: 0.001,
    most: 1_000_000,
    what: 'open-loop load: total operations per second. Operations arrive at random times, whether or not earlier operations have completed',
  },
  reads: {
    kind: 'decimal',
    name: 'reads',
    value: '<share>',
    least: 0,
    most: 1,
    what: 'share of operations that are reads, such as 0.9 or 90% (default: 0.5)',
  },
  requestSize: {
    // Messages quote a size as it was written: `4gb` would read as gigabits.
    kind: 'note',
    name: 'request-size',
    value: '<size>',
    what: 'size of a write, such as 512B or 4kB (default: about 12 bytes)',
  },
  variedRequests: {
    kind: 'switch',
    name: 'varied-requests',
    what: 'send each read to a random node, and use the whole API of the store',
  },
  parameters: {
    kind: 'parameters',
    name: 'param',
    value: '<name=value>',
    what: 'a protocol parameter; see quorate list PROTOCOL',
  },
  passing: {
    kind: 'choice',
    name: 'passing',
    value: '<how>',
    choices: ['reference', 'frozen', 'encoded'],
    what: 'how the simulator passes messages: reference, frozen or encoded. All three give the same run, but frozen and encoded detect a protocol that modifies a message after sending it (default: reference)',
  },
  disk: {
    kind: 'text',
    name: 'disk',
    value: '<model>',
    what: 'disk model: default, none (writes are durable at once), or the duration of one fsync, such as 2ms',
  },
  hashPower: {
    kind: 'shares',
    name: 'hash-power',
    value: '<shares>',
    what: 'relative hash power of each node, such as 3,1,1',
  },
  stakes: {
    kind: 'shares',
    name: 'stakes',
    value: '<units>',
    what: 'each node’s stake in whole units, such as 3,1,1 (default: 1 each)',
  },
  awaits: {
    kind: 'choice',
    name: 'await',
    value: '<what>',
    choices: ['included', 'final'],
    what: 'what clients wait for: included (their transaction is in a block) or final (default: included)',
  },
  membershipChanges: {
    kind: 'switch',
    name: 'membership-changes',
    what: 'change the membership and transfer leadership during the run',
  },
  interventions: {
    kind: 'texts',
    name: 'intervene',
    value: '<spec>',
    what: 'a manual fault, such as crash:4@3.79s. Everything earlier in the run stays the same, even with chaos. A scenario file may give an event number instead of the time',
    items: {
      type: ['string', 'object'],
      required: ['event', 'fault'],
      additionalProperties: false,
      properties: {
        event: { type: 'integer', minimum: 0, maximum: Number.MAX_SAFE_INTEGER },
        fault: { type: 'string' },
      },
    },
  },
  properties: {
    kind: 'texts',
    name: 'property',
    value: '<name>',
    verbatim: true,
    what: 'a property to check. Other properties then neither end a run nor affect its verdict',
  },
  steps: {
    kind: 'data',
    what: 'every event of the run apart from its faults: ask:0.1>2:put k1 v1@12ms+1ms, deliver:1>0:requestVote@152ms+1ms, answer:2>0@14ms+1ms, timeout:1:election@150ms',
    shape: { type: 'array', items: { type: 'string' } },
  },
  expect: {
    kind: 'data',
    what: 'the expected verdict, and the property that it is about',
    shape: {
      type: 'object',
      required: ['verdict'],
      additionalProperties: false,
      properties: {
        verdict: { enum: ['held', 'violated', 'inconclusive'] },
        property: { type: 'string' },
      },
    },
  },
  $schema: { kind: 'note', what: 'the location of this schema, for editors' },
} as const satisfies { readonly [field: string]: Setting }

/** The name of a setting in a scenario. */
export type SettingField = keyof typeof settings

/** The keys of all settings, in display order. */
export const settingFields = Object.keys(settings) as SettingField[]

/** The setting that a flag or a part of an address names. */
export function fieldNamed(name: string): SettingField | undefined {
  return settingFields.find((field) => nameOf(field) === name)
}

/** Its name as a flag and in an address. */
export function nameOf(field: SettingField): string | undefined {
  return (settings[field] as Setting).name
}

/** Returns the JSON Schema for a setting's values. */
export function shapeOf(setting: Setting): JsonShape {
  return { ...contentShape(setting), description: setting.what }
}

function contentShape(setting: Setting): JsonShape {
  switch (setting.kind) {
    case 'text':
    case 'note':
    case 'protocol':
      return { type: 'string' }
    case 'choice':
      return { enum: setting.choices }
    case 'whole':
      return {
        type: 'integer',
        minimum: setting.least,
        maximum: setting.most ?? Number.MAX_SAFE_INTEGER,
      }
    case 'decimal':
      return { type: 'number', minimum: setting.least, maximum: setting.most }
    case 'switch':
      return { type: 'boolean' }
    case 'texts':
      return { type: 'array', items: setting.items ?? { type: 'string' } }
    case 'shares':
      return { type: 'array', items: { type: 'number', minimum: 0 } }
    case 'parameters':
      return { type: 'object', additionalProperties: { type: 'number' } }
    case 'network':
      return { type: ['string', 'object'] }
    case 'regions':
      return { type: ['string', 'object'], additionalProperties: { type: 'integer', minimum: 0 } }
    case 'data':
      return setting.shape
  }
}
