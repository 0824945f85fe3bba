import type { ClientContext, NodeId, ParameterDeclarations, Protocol } from '@quorate/protocol-api'
import type { Block } from './block.ts'

/** What every rule may read. `Name` stands for the names of the parameters that the chain declares. */
export interface ChainContext<Name extends string = string> {
  /** The number of nodes. They are numbered from 0. */
  readonly nodes: number
  readonly parameters: { readonly [name in Name | 'intervalMs']: number }
}

/** What one node knows. */
export interface ChainView<Name extends string = string> extends ChainContext<Name> {
  /** The node's clock, in whole milliseconds since the genesis block. */
  readonly nowMs: number
  /**
   * Returns the children of a block, in the order in which they arrived. Only valid blocks that the node has received
   * are included.
   */
  readonly children: (block: Block) => readonly Block[]
  /**
   * When the node received or made a block, on its own clock. For the block that has just arrived, the result is
   * `nowMs`.
   */
  readonly receivedAtMs: (block: Block) => number
}

/**
 * What the rule `difficulty` knows about the next block. All nodes must agree on a difficulty, so this context has no
 * clock.
 */
export interface DifficultyContext<Name extends string = string> extends ChainContext<Name> {
  /** The node that makes the block. */
  readonly maker: NodeId
  /** The block's own timestamp. */
  readonly timeMs: number
}

/** What a node knows when it makes a block. */
export interface MakerView<Name extends string = string> extends ChainView<Name> {
  /** The node itself. */
  readonly maker: NodeId
}

/**
 * The rules of a chain. Each is a pure function of its arguments, so it must not use `Math.random`, `Date` or a
 * variable that changes.
 */
export interface ChainRules<Name extends string = string> {
  /**
   * The difficulty of the next block (default: 1). At difficulty 1, all miners together find one block per interval. In
   * a chain whose blocks are signed instead of mined, the difficulty serves only as the block's weight.
   */
  difficulty?(parent: Block, context: DifficultyContext<Name>): number
  /**
   * If you declare this rule, the chain's blocks are signed instead of mined. The rule returns the time at which
   * `maker` signs the next block, and that time becomes the block's timestamp. It returns undefined if `maker` may not
   * sign. `random()` gives a seeded number in [0, 1).
   */
  signAtMs?(
    parent: Block,
    view: MakerView<Name> & { readonly random: () => number },
  ): number | undefined
  /**
   * The stale blocks that an honest node cites as uncles when it makes the next block. By default, a block has no
   * uncles.
   */
  uncles?(parent: Block, view: ChainView<Name>): readonly Block[]
  /**
   * Whether a node accepts a block. The node has already verified the block's work or signature. By default, the node
   * accepts every block that passes that verification.
   */
  valid?(block: Block, view: ChainView<Name>): boolean
  /**
   * The fork choice rule: returns the new head after a valid block was added. By default, the block with the most work
   * wins, and `current` wins a tie.
   */
  head?(current: Block, added: Block, view: ChainView<Name>): Block
  /**
   * Returns the last final block on the head's chain. By default, a mined block is final after six confirmations, and a
   * signed block is never final.
   */
  final?(head: Block, view: ChainView<Name>): Block | undefined
  /**
   * Returns the rewards for a block that is on the chain, as pairs of a node and an amount. By default, the block's
   * maker gets 1.
   */
  reward?(block: Block, context: ChainContext<Name>): readonly (readonly [NodeId, number])[]
}

/**
 * The state of a chain, as a rule sees it. It works like a `Map` from strings to values, but a rule cannot list its
 * keys. A value is a finite number, a string, a boolean, null, or an array or a plain object of such values.
 */
export interface ChainState<Value> {
  get(key: string): Value | undefined
  has(key: string): boolean
  set(key: string, value: Value): void
  delete(key: string): void
}

/** The state of a chain, as an invariant sees it. The lists are in the order of the keys. */
export interface ReadonlyChainState<Value> extends Iterable<[key: string, value: Value]> {
  get(key: string): Value | undefined
  has(key: string): boolean
  keys(): string[]
  values(): Value[]
  entries(): [key: string, value: Value][]
  /** The number of keys. */
  readonly size: number
}

/** A condition that the state must satisfy after every block of every branch, and at the genesis block. */
export interface StateInvariant<Name extends string = string, Value = unknown> {
  /** The invariant's name in reports, such as `supply`. */
  readonly property: string
  /** @param state the state after `block`, including its rewards */
  holds(state: ReadonlyChainState<Value>, block: Block, context: ChainContext<Name>): boolean
}

/** What a rule that changes the state knows about the block. A node also asks the rule before the block exists. */
export interface ApplyContext<Name extends string = string> extends ChainContext<Name> {
  readonly height: number
  /** The node that mines or signs the block. */
  readonly maker: NodeId
}

/** The members that give a chain a state. `Value` is the type of the state's values. */
export interface StateRules<Name extends string = string, Value = unknown> {
  /** The keys and values of the state at the genesis block (default: none). */
  readonly state?: { readonly [key: string]: Value }
  /**
   * Applies a transaction to the state, or refuses it by returning the reason. A refused transaction changes nothing,
   * and a block that has one is invalid. The rule gets the whole text that was submitted, and not its nonce.
   */
  apply?(
    state: ChainState<ValueOrNumber<Value>>,
    transaction: string,
    context: ApplyContext<Name>,
    // biome-ignore lint/suspicious/noConfusingVoidType: a rule that refuses nothing has no return statement
  ): string | undefined | void
  /**
   * Pays a reward into the state. It is called after a block's transactions, for each payment that the rule `reward`
   * returns. By default, rewards do not change the state.
   */
  applyReward?(
    state: ChainState<ValueOrNumber<Value>>,
    node: NodeId,
    amount: number,
    context: ApplyContext<Name>,
  ): void
  /**
   * The transactions that simulated clients submit. Give a list of examples, or a function that draws one. The client
   * adds a nonce, so the same text may come up again.
   */
  readonly transactions?: readonly string[] | ((context: ClientContext) => string)
  /** What `run`, `check` and the lab demand of the state. Real nodes do not check invariants. */
  readonly invariants?: readonly StateInvariant<Name, ValueOrNumber<Value>>[]
}

/** TypeScript infers `never` from an empty genesis state. */
type ValueOrNumber<Value> = NoInfer<[Value] extends [never] ? number : Value>

/**
 * What an attacker knows after a block was found. Lengths are counted from the block at which the attacker's branch
 * forks from the public chain.
 */
export interface MiningRace<Name extends string = string> {
  /** The length of the attacker's branch. */
  readonly own: number
  /** The length of the honest miners' branch. */
  readonly others: number
  /** How many blocks of the attacker's branch are still secret. */
  readonly secret: number
  /** Whether the attacker found the latest block. */
  readonly foundByAttacker: boolean
  /** Whether `override` would make the honest miners switch to the attacker's branch. */
  readonly canOverride: boolean
  /** The last block of the attacker's branch. */
  readonly tip: Block
  /** The honest miners' head. */
  readonly head: Block
  readonly view: ChainView<Name>
}

/** A way to cheat. All methods are optional. Where a method is left out, the attacker behaves like an honest miner. */
export interface MiningPolicy<Name extends string = string> {
  /**
   * Chooses the attacker's action. It is called after each block.
   * - `override` publishes just enough blocks to make the honest miners switch to the attacker's branch.
   * - `match` publishes as many blocks as possible without making the honest miners switch.
   * - `adopt` publishes all blocks, and returns to the honest miners' head.
   * - `wait` publishes nothing, and keeps mining on `tip`.
   *
   * The method is also called when an honest miner finds a block while the attacker has no block of its own. If the
   * method then returns `wait`, the attacker keeps mining on the parent of the new head, and so tries to create a fork.
   * If it returns any other action, the attacker mines on the new head.
   */
  act?(race: MiningRace<Name>): 'adopt' | 'override' | 'match' | 'wait'
  /**
   * The timestamp of the attacker's next block. If that timestamp is not valid, the nearest valid timestamp is used.
   */
  timeMs?(parent: Block, view: MakerView<Name>): number
  /** The uncles of the attacker's next block. */
  uncles?(parent: Block, view: MakerView<Name>): readonly Block[]
}

export const protocolMembers = [
  'title',
  'summary',
  'paper',
  'defaultNodes',
  'resilience',
  'synchrony',
  'clocks',
  'longestOutageMicros',
  'rateBounds',
  'checkParameters',
  'worlds',
] as const

/** The argument of `defineChain`. Besides the rules, it takes some members of `defineProtocol`. */
export interface ChainDeclaration<Name extends string = string, Value = unknown>
  extends ChainRules<NoInfer<Name>>,
    StateRules<NoInfer<Name>, Value>,
    Partial<Pick<Protocol, (typeof protocolMembers)[number]>> {
  readonly name: string
  /** The target time between blocks (default: 10 s). This value becomes the default of the parameter `intervalMs`. */
  readonly intervalMs?: number
  /** Tunable numbers, which `--param` sets. */
  readonly parameters?: { readonly [name in Name]: ParameterDeclarations[string] }
  /**
   * Your own ways to cheat, by name. `quorate incentives` tries all of them, and `--byzantine 0=NAME` runs one of them.
   */
  readonly policies?: { readonly [name: string]: MiningPolicy<NoInfer<Name>> }
}
