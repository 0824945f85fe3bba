import { prototypeThatRefuses } from '@quorate/primitives/unknown-names'
import type { NodeId } from '@quorate/protocol-api'
import type { ChainContext, ChainView, DifficultyContext } from './declaration.ts'

// The last argument of each rule. A rule that reads a member which it is not given would silently get undefined, and
// a comparison with that is always false. So these objects throw.

export class Context implements ChainContext {
  readonly nodes: number
  readonly parameters: ChainContext['parameters']

  constructor({ nodes, parameters }: ChainContext) {
    this.nodes = nodes
    this.parameters = parameters
  }
}

Object.setPrototypeOf(
  Context.prototype,
  prototypeThatRefuses(
    (name, known) => `it reads ${name}, but its last argument has only ${known}`,
  ),
)

/** The blocks that one node has. */
export type KnownBlocks = Pick<ChainView, 'children' | 'receivedAtMs'>

export class View extends Context implements ChainView {
  readonly nowMs: number
  readonly children: ChainView['children']
  readonly receivedAtMs: ChainView['receivedAtMs']

  constructor(context: ChainContext, nowMs: number, { children, receivedAtMs }: KnownBlocks) {
    super(context)
    this.nowMs = nowMs
    this.children = children
    this.receivedAtMs = receivedAtMs
  }
}

export class ViewOfMaker extends View {
  readonly maker: NodeId

  constructor(view: ChainView, maker: NodeId) {
    super(view, view.nowMs, view)
    this.maker = maker
  }
}

/** The block whose difficulty is asked for, and how often the rule has read its members. */
export interface NextBlock {
  maker: NodeId
  timeMs: number
  makerReads: number
  timeReads: number
}

/** Most rules read neither the maker nor the timestamp. The engines learn that here, and then ask far less often. */
export function difficultyContextOf(context: ChainContext, next: NextBlock): DifficultyContext {
  return Object.defineProperties(new Context(context), {
    maker: {
      enumerable: true,
      get() {
        next.makerReads += 1
        return next.maker
      },
    },
    timeMs: {
      enumerable: true,
      get() {
        next.timeReads += 1
        return next.timeMs
      },
    },
  }) as DifficultyContext
}
