import type { OpeningEvent } from '@quorate/protocol-api/contract/check-world'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import {
  crash,
  type LocalEvent,
  localEvent,
  mine,
  propose,
  restart,
  timeout,
} from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'

/** Thrown if an event of a world's opening is not enabled, for example after the protocol was edited. */
export class ImpossibleOpening extends RangeError {
  /** Why the event is not enabled. */
  readonly reason: string

  constructor(event: OpeningEvent, reason: string) {
    super(`opening: cannot happen: ${JSON.stringify(event)}, because ${reason}`)
    this.reason = reason
  }
}

/** An event of an opening that happens to one node and is not a delivery. */
export type OwnOpeningEvent = Exclude<
  OpeningEvent,
  { readonly settle: unknown } | { readonly deliver: unknown } | { readonly lose: unknown }
>

/** An event of an opening, and the slot of the node that it happens to. */
export interface ResolvedEvent {
  readonly slot: number
  readonly event: LocalEvent
  /** The command that it submits, if any. */
  readonly command: number | undefined
}

/** @throws RangeError for a node, timer or command that the world does not have */
export function resolveEvent<N extends AnyNode>(
  setup: SearchSetup<N>,
  opened: OwnOpeningEvent,
): ResolvedEvent {
  const { twins, commands, world } = setup
  const slotOf = (node: NodeId | undefined, copy: 'first' | 'second' = 'first'): number => {
    if (node === undefined || !world.nodes.includes(node)) {
      throw new RangeError(`opening: node ${node}: must be 0 to ${world.nodes.length - 1}`)
    }
    return copy === 'second' ? twins.secondOf(node) : node
  }
  const resolved = (slot: number, event: LocalEvent, command?: number) => ({ slot, event, command })
  if ('timeout' in opened) {
    const slot = slotOf(opened.node, opened.copy)
    return resolved(slot, localEvent(timeout, world.timerIndex(opened.timeout)))
  }
  if ('mine' in opened) return resolved(slotOf(opened.mine), localEvent(mine, 0))
  if ('crash' in opened) return resolved(slotOf(opened.crash), localEvent(crash, 0))
  if ('restart' in opened) return resolved(slotOf(opened.restart), localEvent(restart, 0))
  const asked = commands[opened.put]
  if (!asked) {
    throw new RangeError(`opening: command ${opened.put}: must be 0 to ${commands.length - 1}`)
  }
  const slot = slotOf(opened.node ?? asked.node, asked.copy)
  return resolved(slot, localEvent(propose, opened.put), opened.put)
}

/** @internal @throws ImpossibleOpening if the event is a crash or a restart that the protocol's roles rule out */
export function checkAllowedByRoles<N extends AnyNode>(
  { roleFaults, world }: SearchSetup<N>,
  locals: readonly number[],
  opened: OwnOpeningEvent,
): void {
  if ('crash' in opened && roleFaults?.mayCrash(opened.crash, locals) === false)
    throw new ImpossibleOpening(
      opened,
      `the role ${world.roles?.[opened.crash]} does not tolerate this crash`,
    )
  if ('restart' in opened && roleFaults?.mayRestart(opened.restart) === false)
    throw new ImpossibleOpening(
      opened,
      `a node with the role ${world.roles?.[opened.restart]} never restarts`,
    )
}

/** @throws ImpossibleOpening if the event is not enabled in the node's state `local` */
export function checkPossible<N extends AnyNode>(
  node: ExploredNode<N>,
  local: number,
  { event, command }: ResolvedEvent,
  opened: OpeningEvent,
): void {
  const possible = command === undefined ? node.ownEvents(local).includes(event) : node.isUp(local)
  if (possible) return
  const { self } = node
  if (!node.isUp(local)) throw new ImpossibleOpening(opened, `node ${self} is down`)
  if ('timeout' in opened) {
    throw new ImpossibleOpening(opened, `the ${opened.timeout} timer of node ${self} is not set`)
  }
  throw new ImpossibleOpening(opened, `node ${self} is ${'mine' in opened ? 'not mining' : 'up'}`)
}
