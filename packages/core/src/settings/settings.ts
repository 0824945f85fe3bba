import type { JsonShape } from '../model/json-shape.ts'
import { storeBugs } from './store-bugs.ts'

/** What a setting holds. How each is written as text is in `setting-text.ts`. */
type Content =
  /** A word of ours, a number with its unit: neither capitals nor spaces make a difference. */
  | { readonly kind: 'text' }
  /** For people, and kept as it is. */
  | { readonly kind: 'note' }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  /** A whole number, from `least` to `most`. */
  | { readonly kind: 'whole'; readonly least: number; readonly most?: number }
  | { readonly kind: 'decimal'; readonly least: number; readonly most: number }
  | { readonly kind: 'switch' }
  /** Any number of such texts: each is given by itself. A file may have other things among them. */
  | {
      readonly kind: 'texts'
      readonly items?: JsonShape
      /** Spaces and capitals are kept, because they are part of keys and values. */
      readonly verbatim?: boolean
    }
  /** A number for each node, none below zero. */
  | { readonly kind: 'shares' }
  /** Numbers by name. */
  | { readonly kind: 'parameters' }
  /** The name of a protocol, which may be a program's own. */
  | { readonly kind: 'protocol' }
  /** The name of a network, or a network as data. */
  | { readonly kind: 'network' }
  /** What only a file can say. */
  | { readonly kind: 'data'; readonly shape: JsonShape }

/** A setting of a scenario. */
export type Setting = Content & {
  /** For people: it is the help of the flag, and the schema's description. */
  readonly what: string
  /** Its name as a flag and in a page's address. A setting without one can only be set in files. */
  readonly name?: string
  /** What the help calls its value. */
  readonly value?: string
}

/**
 * Every setting of a scenario, by its name there, in the order in which a person reads them. This
 * table makes the flags of the command, the page's address and form, the JSON Schema of scenario
 * files, and the command that repeats a run.
 */
export const settings = {
  protocol: {
    kind: 'protocol',
    name: 'protocol',
    what: 'a protocol, or a planted bug of it: raft, raft+vote-not-persisted',
  },
  title: { kind: 'note', what: 'one line for people' },
  nodes: {
    kind: 'whole',
    name: 'nodes',
    value: '<n>',
    least: 1,
    most: 10_000,
    what: 'how many nodes',
  },
  seed: {
    kind: 'whole',
    name: 'seed',
    value: '<s>',
    least: 0,
    what: 'what everything random comes from; 1 if left out',
  },
  network: {
    kind: 'network',
    name: 'network',
    value: '<name|file>',
    what: 'lan, zones, wan or bitcoin, or a network of one’s own: regions and roundTripMs',
  },
  synchrony: {
    kind: 'text',
    name: 'synchrony',
    value: '<model>',
    what: 'sync, partial:GST (such as partial:5s) or async; left out, the network as measured',
  },
  faults: {
    kind: 'texts',
    name: 'fault',
    value: '<spec>',
    what: 'what strikes, when and for how long: crash:leader@5s+3s, loss:5%@0s; at a trigger: crash:it@elected+1s',
  },
  requests: {
    kind: 'texts',
    name: 'request',
    value: '<spec>',
    verbatim: true,
    what: 'a request to send at a time or a trigger: configure 0,1,2@3s, transfer 2@5s, put k1 v1@1s, get k1 at 2@4s',
  },
  chaos: {
    kind: 'switch',
    name: 'chaos',
    what: 'draw faults from the seed, then heal and demand progress',
  },
  byzantine: {
    kind: 'texts',
    name: 'byzantine',
    value: '<node=strategy>',
    what: 'who does not follow the protocol: 3=silent, 2=delayed:500ms, 0=twins, 1=corrupting:10%, or an attack of the protocol’s own; from a time on: 0=twins@5s',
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
    what: 'how long, in virtual time, with its unit: 60s',
  },
  until: {
    kind: 'whole',
    name: 'until',
    value: '<n>',
    least: 1,
    what: 'end after so many decisions: commands of a log, blocks of a chain',
  },
  workload: {
    kind: 'choice',
    name: 'workload',
    value: '<name>',
    choices: [
      'key-value',
      'proposals',
      'payments',
      'none',
      'store',
      ...storeBugs.map((bug) => `store+${bug}`),
    ],
    what: 'what clients ask for: key-value, store, proposals, payments or none',
  },
  clients: {
    kind: 'whole',
    name: 'clients',
    value: '<n>',
    least: 0,
    most: 10_000,
    what: 'how many clients',
  },
  thinkTime: {
    kind: 'text',
    name: 'think-time',
    value: '<time>',
    what: 'between an answer and a client’s next request, with its unit: 20ms',
  },
  rate: {
    kind: 'decimal',
    name: 'rate',
    value: '<n>',
    least: 0.001,
    most: 1_000_000,
    what: 'an open loop: operations a second of all clients together, whether or not earlier ones were answered',
  },
  reads: {
    kind: 'decimal',
    name: 'reads',
    value: '<share>',
    least: 0,
    most: 1,
    what: 'the share of the operations that only read; half if left out',
  },
  variedRequests: {
    kind: 'switch',
    name: 'varied-requests',
    what: 'clients send each read to a random node, and the clients of the store use its whole API',
  },
  parameters: {
    kind: 'parameters',
    name: 'param',
    value: '<name=value>',
    what: 'the protocol’s own numbers, by name: quorate list PROTOCOL has them',
  },
  passing: {
    kind: 'choice',
    name: 'passing',
    value: '<how>',
    choices: ['reference', 'frozen', 'encoded'],
    what: 'how messages pass inside the simulator: reference, frozen or encoded; all give the same run',
  },
  disk: {
    kind: 'text',
    name: 'disk',
    value: '<model>',
    what: 'usual, none, or the time of one sync: 2ms',
  },
  hashPower: {
    kind: 'shares',
    name: 'hash-power',
    value: '<shares>',
    what: 'the hash power of each node, as shares: 3,1,1',
  },
  membershipChanges: {
    kind: 'switch',
    name: 'membership-changes',
    what: 'change the members, and hand over the leadership, while the run goes on',
  },
  interventions: {
    kind: 'texts',
    name: 'intervene',
    value: '<spec>',
    what: 'a fault by hand, which leaves all before it as it was, in chaos too: crash:4@3.79s; a file may also say after how many events it strikes',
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
  steps: {
    kind: 'data',
    what: 'all that happens besides the faults: ask:0.1>2:put k1 v1@12ms+1ms, deliver:1>0:requestVote@152ms+1ms, answer:2>0@14ms+1ms, timeout:1:election@150ms',
    shape: { type: 'array', items: { type: 'string' } },
  },
  expect: {
    kind: 'data',
    what: 'what the run should show, and of which property',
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
  $schema: { kind: 'note', what: 'where this schema is, for editors' },
} as const satisfies { readonly [field: string]: Setting }

/** The name of a setting in a scenario. */
export type SettingField = keyof typeof settings

/** All of them, in their order. */
export const settingFields = Object.keys(settings) as SettingField[]

/** The setting that a flag or a part of an address names. */
export function fieldNamed(name: string): SettingField | undefined {
  return settingFields.find((field) => nameOf(field) === name)
}

/** Its name as a flag and in an address. */
export function nameOf(field: SettingField): string | undefined {
  return (settings[field] as Setting).name
}

/** What a setting may hold, as JSON Schema. */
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
    case 'data':
      return setting.shape
  }
}
