import type { JsonShape } from '@quorate/primitives/json-shape'
import { designAxes, type Protocol } from '@quorate/protocol-api'
import { worldShape } from '@quorate/protocol-api/worlds/world-shape'

export const families = ['crash', 'byzantine', 'proof-of-work', 'proof-of-stake', 'model'] as const
export const shapes = ['decision', 'log', 'chain', 'none'] as const

type Member = Exclude<keyof Protocol, 'nodeRoles'>
type KeyOf<T> = T extends readonly (infer Entry)[] ? keyof Entry : keyof T
type Row = readonly [shape: JsonShape, meaning: string, byDefault?: string]

const text = { type: 'string' }
const flag = { type: 'boolean' }
const callback = { type: 'function' }
const object = { type: 'object' }
const amount = { type: 'number', minimum: 0 }
const share = { ...amount, maximum: 1 }
const oneOf = (...values: string[]) => ({ enum: values })
const list = (items: JsonShape) => ({ type: 'array', items })
const record = (values: JsonShape) => ({ ...object, additionalProperties: values })
const fields = <M extends Member>(
  properties: Record<KeyOf<NonNullable<Protocol[M]>>, JsonShape>,
  ...required: string[]
): JsonShape => ({ ...object, properties, required, additionalProperties: false })
const count = { type: 'integer', minimum: 1 }
const role: JsonShape = {
  ...object,
  properties: {
    count: { ...count, type: ['integer', 'array'], items: count },
    crashes: oneOf('recover', 'stop', 'never'),
    maxFaulty: { type: ['integer', 'function'], minimum: 0 },
    commands: list(text),
  },
  additionalProperties: false,
}
const observer = {
  property: text,
  replaces: text,
  initial: {},
  requested: callback,
  replied: callback,
  refused: callback,
  output: callback,
  crashed: callback,
  restarted: callback,
}
const attack = { name: text, node: callback, what: text, inChaos: flag, firstChaosSeed: amount }
const axes = Object.fromEntries(
  Object.entries(designAxes).map(([axis, { answers }]) => [axis, { enum: answers }]),
)

/** What `defineProtocol` accepts. `npm run reference` writes this table into docs/reference/define-protocol.md. */
// biome-ignore format: one row per member
export const declarationTable: Record<Member, Row> = {
  name: [text, "the protocol's name"],
  family: [{ enum: families }, 'the fault model'],
  shape: [{ enum: shapes }, 'what the nodes agree on'],
  node: [callback, 'the class that implements a node'],
  synchrony: [oneOf('synchronous', 'partially synchronous', 'asynchronous'), '[the timing model](protocol-definition.md#synchrony). A `synchronous` protocol is simulated on a network that keeps its bound on message delay, and the model checker runs it in lockstep. A chain protocol gets neither that network nor lockstep, even if it is `synchronous`', '`synchronous` for a proof-of-work protocol, otherwise `partially synchronous`'],
  channels: [{ ...fields<never>({ lose: flag, duplicate: flag, reorder: flag }, 'lose', 'duplicate', 'reorder'), type: ['string', 'object'] }, '[what channels may do to messages](protocol-definition.md#channels): `lossy`, `reliable` (exactly once), `fifo` (exactly once and in order), or `{ lose, duplicate, reorder }`', '`lossy`'],
  crashes: [oneOf('recover', 'stop'), 'whether a crashed node may restart. A [role](protocol-definition.md#roles) may declare otherwise', '`recover`'],
  messagesSurviveSender: [flag, "whether a message arrives even if its sender crashes, as in a durable queue", "a crash [may lose the sender's messages in flight](protocol-definition.md#channels)"],
  finality: [oneOf('immediate', 'probabilistic', 'delayed', 'none'), 'when a result is final. If a chain protocol declares `none`, its clients never wait for finality', '`probabilistic` for a chain protocol, otherwise `immediate`'],
  resilience: [fields<'resilience'>({ bound: text, maximumFaulty: callback, note: text, faultyStakeBelow: share }), 'how many faulty nodes the protocol tolerates. `maximumFaulty(nodes)` computes that number, and `bound` states it as text, such as `n > 2f`. If there is no exact bound, give a `note`, which is shown instead of `bound`', 'fewer than half of the nodes, or fewer than a third in the Byzantine family'],
  brokenByFaulty: [callback, 'a function that says which assumption a given set of faulty nodes breaks. Declare it if parameters can lower the fault tolerance below `resilience`. Faulty nodes are Byzantine or stay down, so it does not keep a node that recovers from crashing'],
  clocks: [fields<'clocks'>({ largestJumpMicros: amount, largestDriftPpm: amount, maxOffsetMicros: amount }, 'largestDriftPpm'), '[the largest clock errors](protocol-definition.md#clocks) that the protocol tolerates. Searches try these bounds, and stay within them', 'exact clocks for a `synchronous` protocol that is no chain, otherwise jumps of a minute, and a drift of 10%'],
  longestOutageMicros: [callback, 'the longest network outage during which the protocol stays safe', 'any length. With proof of work, [the length is limited](protocol-definition.md#proof-of-work)'],
  recoveryMicros: [callback, 'the maximum time that the protocol takes to make progress again after the faults end. Declare it if the protocol needs longer than the default bound of [the liveness check](verdicts.md#liveness)', 'a minute, or 60 block intervals if that is longer'],
  defaultNodes: [count, 'the number of nodes in a run whose scenario does not set it. Every check includes this size', '3, or 4 in the Byzantine family'],
  minNodes: [count, '[the smallest cluster](protocol-definition.md#cluster-sizes) that a search or a shrunk run may have', '`defaultNodes` if you declare it, otherwise 3'],
  defaultParameters: [callback, 'a function that computes default values for parameters, from the number of nodes and the bound on message delay', 'the initial values in the schema'],
  checkParameters: [callback, 'a function that throws a `RangeError` if the parameters are inconsistent with each other'],
  roles: [{ ...list(text), type: ['array', 'object'], additionalProperties: role }, '[the roles of the nodes](protocol-definition.md#roles), each with its count and the faults that it tolerates. If nodes change their roles, give a list of names instead, together with `roleOf` and `leader`', 'one role, `node`'],
  roleOf: [callback, "a node's current role", '`node`'],
  leader: [text, 'the role that `crash:leader` targets'],
  membershipOf: [callback, "a node's `{ voters, learners, oldVoters }`, which faults can target. `check` draws its membership changes and its quorums from it"],
  viewOf: [callback, "for a Byzantine protocol: a node's current view or round. The deep search gives each view [a partition of its own](verdicts.md#views)", "inferred from the numbers in the node's state and messages"],
  requests: [fields<'requests'>({ propose: callback, write: callback, read: callback, submit: callback, pay: callback, configure: callback, transfer: callback }), "functions that turn a workload's requests into your commands", 'derived from the commands `propose`, `write` and `read`, if your schema has them. That also holds if you declare only `configure` or `transfer`'],
  clients: [fields<'clients'>({ asks: oneOf('one', 'all'), matchingReplies: callback, signs: flag }, 'matchingReplies'), 'how clients [protect themselves from Byzantine nodes](protocol-definition.md#clients-of-a-byzantine-log)', 'a client asks one node, accepts its reply, and does not sign'],
  proposedValues: [list(text), 'the values that clients may propose', 'any text'],
  commands: [{ type: ['array', 'function'] }, '[the commands that clients send](protocol-definition.md#commands): a list of examples, or a function that draws a command', 'drawn from the schema'],
  nextCommand: [callback, "a function that gets a client's previous `{ command, result }`, and returns the client's next command, such as an unlock after a lock"],
  retries: [flag, 'whether a client retries a request, with the same id, until it gets a result. This does not apply to [the standard commands](protocol-definition.md#commands), which are always retried', 'clients retry only if the protocol declares `clients`'],
  result: [{ type: ['object', 'function'] }, '[the schema type](protocol-definition.md#your-own-specification) in which the results of replies are encoded', 'results are bytes'],
  model: [fields<'model'>({ initial: {}, step: callback, partition: callback }, 'initial'), '[a sequential model](protocol-definition.md#a-sequential-model). Replies must be linearizable with respect to this model'],
  invariants: [list(fields<'invariants'>({ property: text, broken: callback, stable: flag }, 'property')), "predicates over the live nodes: `broken(nodes)` returns `{ nodes, message }` or `undefined`. The model checker checks them in every state. The simulator checks them after each of a run's first 1,000 steps, and then at growing intervals"],
  sometimes: [list(fields<'sometimes'>({ property: text, holds: callback })), 'conditions that some state should satisfy, such as reaching a second view: `holds({ nodes })` returns a boolean. These conditions are tested in every state in which the invariants are checked. If a condition is [never reached](verdicts.md#evidence), the verdict is inconclusive'],
  monitors: [list(fields<'monitors'>(observer, 'property')), '[safety properties with a state of their own](protocol-definition.md#monitors), which see requests, replies, outputs, crashes and the time'],
  goals: [list(fields<'goals'>({ ...observer, whenever: callback, eventually: callback, staysTrue: flag }, 'property')), '[liveness properties](protocol-definition.md#goals): "eventually B", or "whenever A, eventually B". With `staysTrue: true`, B must also [stay true](protocol-definition.md#goals)'],
  eventually: [fields<'eventually'>({ property: text, reached: callback }, 'property'), 'an older way to declare one goal: `reached(nodes)` returns a boolean'],
  checkers: [callback, 'a function that returns [checkers](api.md "api:quorate.properties#checker") of additional properties, for one simulated run. The model checker does not use checkers, so prefer `monitors`'],
  lemmas: [list(text), "the names of the properties that are only steps in the protocol's correctness proof, and not guarantees to users. If a run breaks the protocol's assumptions, a violation of such a property does not end the run"],
  rateBounds: [list(fields<'rateBounds'>({ property: text, maxRate: share }, 'property', 'maxRate')), 'the properties that hold only [with high probability](verdicts.md#properties-that-hold-with-high-probability)'],
  executedBatches: [callback, 'how many batches and entries a node has executed. If you declare this function, the check of state-machine safety compares the batches as well as the entries'],
  worlds: [list(worldShape), 'the [configurations](protocol-definition.md#worlds) that `check` explores exhaustively. [The deep search](verdicts.md#what-the-deep-search-tries) derives its own larger worlds, whether or not you declare `worlds`', "small worlds of [the smallest allowed size](protocol-definition.md#cluster-sizes), with up to two requests and two timeouts, and with a crash and a lost message if the system model allows them. A log protocol gets three more worlds, in which clients also read. With `family: 'byzantine'`, a world has at most one timeout. That family also gets additional worlds in which node 0 or node 1 runs as twins. These additional worlds use the two smallest cluster sizes that tolerate a Byzantine node. A chain protocol gets [different worlds](protocol-definition.md#the-worlds-of-a-chain)"],
  swarmSettings: [callback, 'a function that draws the scenario settings of a chaos run', 'clusters of [the allowed sizes](protocol-definition.md#cluster-sizes), on various networks. Nodes restart only if `crashes` allows it. For a protocol that decides one value, most runs begin with a fault that makes the first round fail. This applies only if the protocol has timers and is not synchronous'],
  triggers: [list(fields<'triggers'>({ name: text, what: text, level: callback })), '[moments that faults can wait for](faults.md#triggers). A trigger fires when its `level(node)` rises', 'crashes, restarts, changes of role, and each kind of message and record'],
  triggerSwarmSettings: [callback, 'a function that draws settings for a chaos run whose faults wait for triggers. These settings override the settings from `swarmSettings`'],
  mutants: [list(fields<'mutants'>({ name: text, node: callback, bug: text, breaks: { type: ['array', 'string'], items: text }, parameters: record({ type: 'number' }), scenario: object, world: worldShape, foundBy: oneOf('check') })), 'planted bugs, which you run as `./fixed-leader.ts+NAME`. `node` is a subclass that has the bug, `bug` describes the bug, and `breaks` lists the properties that should catch it'],
  attacks: [list(fields<'attacks'>(attack)), 'Byzantine behaviours, which you run with `--byzantine 0=NAME`. `node` is a subclass that implements the attack. `firstChaosSeed` affects only the replay of runs that 0.8 or an earlier release recorded', 'only the generic behaviours: silent, delayed, twins, corrupting and lying'],
  brokenAssumptions: [list(fields<'brokenAssumptions'>({ name: text, what: text, scenario: object, seeds: amount })), "runs that break one of the protocol's assumptions, and the guarantee that is lost in each"],
  tuning: [callback, 'for a log protocol: a function that returns the batch size and the limits that suit a load. The load is given as `{ clients, pipelined, perSecond, requestBytes, nodes, roundTripMs, queueingMs }`. [`compare`](../design/compare.md#what-the-figures-mean) calls this function', "the parameters' defaults"],
  blockIntervalMicros: [callback, 'for a chain protocol: the mean time between blocks', 'one second'],
  safeDepth: [callback, 'for a chain protocol whose blocks become safer with depth: the number of confirmations after which a block is safe. `compare` uses this number instead of waiting for the nodes to finalise the block'],
  realChain: [fields<'realChain'>({ name: text, how: text, transactionBytes: amount, capacityParameters: record(amount), otherParameters: record({ type: 'number' }) }, 'how', 'transactionBytes', 'capacityParameters'), "for a chain protocol: a deployed system, such as Bitcoin. [`compare`](../design/compare.md) runs the protocol with the parameters and the transaction size of that system. `name` is the system's name, and `how` describes the system. If the protocol has a parameter named `maxTransactionsPerBlock`, `compare` fills blocks up to that limit. Without that parameter, `compare` generates the load with 8,192 clients", "the parameters' defaults"],
  chainOf: [callback, "for a chain protocol: the ids of the blocks in a node's chain, from the first block to the tip"],
  heightOf: [callback, 'for a chain protocol whose nodes do not adopt their stored chain again after a restart: the height of the last block of `chainOf`. A real node reports that block as its head until it adopts another'],
  rewardsOf: [callback, "for a chain protocol: what each node has earned, according to the chain of a given node. If you declare this function, `run` reports each node's share of the rewards"],
  mempoolSizeOf: [callback, 'for a chain protocol: the number of transactions in the mempool of a node. A node that runs as a real process reports this number in its metrics'],
  hasTransaction: [callback, 'for a chain protocol: a function of `(node, block, transaction)` that says whether the block contains the transaction. When a node tells a client which block includes its transaction, a checker uses this function to verify the reply'],
  expectedHashes: [callback, 'for a protocol that mines: the expected number of hashes per block at a given difficulty'],
  initialHashesPerSecond: [callback, 'for a protocol that mines: the total hash rate at which blocks initially come at the target interval'],
  fastPath: [callback, 'a function that creates a fast path. A fast path speeds up the simulator: it handles routine messages for all nodes, without calling the class in `node`'],
  statusOf: [callback, "for a log protocol that runs in a cluster: a node's leader, term and applied index", 'a follower finds the leader by trying its peers in turn'],
  storedLogOf: [callback, "for a protocol that runs in a cluster: a node's snapshot and log, so that data can be recovered without a quorum"],
  bootstrapRecords: [callback, 'for a protocol that runs in a cluster: the records that start a node from a snapshot'],
  title: [text, 'the name in prose', '`name`'],
  summary: [text, 'one sentence that `quorate list` prints', 'a generic sentence'],
  faults: [text, 'the fault model in words', 'the description of the family'],
  synchronyNote: [text, 'a few words that qualify the timing model. They are shown after the value of `synchrony`'],
  paper: [fields<'paper'>({ authors: text, title: text, year: { type: ['integer', 'string'] } }), 'where the protocol was published'],
  axes: [{ ...object, properties: axes, additionalProperties: false }, "the protocol's place on [the map](map.md), which `compare` and `list` print"],
  displayNames: [record(text), "texts to replace, in order, wherever they occur in the names of your properties, worlds, planted bugs and attacks: `{ 'old text': 'new text' }`. All output has the new name. Flags and stored files may still use the former name", 'names are shown as given'],
  presentation: [fields<'presentation'>({ summary: callback, log: callback, votes: callback, ballot: callback, relayedOrders: callback, chain: callback, reversal: callback, picture: {}, blockName: callback, message: callback, caption: callback }), 'how [the lab](api.md "api:quorate.presentation#presentation") draws nodes, logs and messages, and which caption it shows. The field `picture` replaces the standard drawing with one of four special drawings: `views`, `dag`, `population` or `slots`', "the lab shows each node's fields, each message in full, the clients and the monitors"],
  narrate: [callback, 'a function that describes the state of the live nodes in one sentence, for diagrams', "the title of the caption from `presentation`, or else the number of nodes that are up"],
}

export const declarationShape = fields<never>(
  Object.fromEntries(Object.entries(declarationTable).map(([member, [shape]]) => [member, shape])),
)
