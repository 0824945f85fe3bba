import {
  type AnyNode,
  encode,
  type FieldObject,
  type Type,
  toHex,
  Writer,
} from '@quorate/protocol-api'
import type { ExploredNode } from '../node/explored-node.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { StateSpace } from '../states/state-space.ts'
import { layoutOf } from '../world/state-layout.ts'

/**
 * Returns a function that formats a global state as text. The text covers the whole state, and does not
 * depend on the order in which states were found. If a renaming is given, the nodes are renumbered. It shares
 * nothing with the model checker's reductions except the schema's renaming.
 */
export function stateTexts<N extends AnyNode>(
  setup: SearchSetup<N>,
  space: StateSpace<N>,
): (state: number, renaming?: readonly number[]) => string {
  const { nodeClass, nodes, world, commands, histories } = setup
  const layout = layoutOf(setup)
  const commandType = nodeClass.schema.command as Type<unknown>
  const messageType = nodeClass.schema.message as Type<unknown>
  const recordType = nodeClass.schema.record as Type<unknown>
  const themselves = world.nodes

  const fieldsText = (node: N, renaming: readonly number[]): string => {
    const fields: FieldObject = {}
    nodeClass.state.copyInto(node as unknown as FieldObject, fields)
    Object.assign(fields, nodeClass.state.renamed(fields, renaming))
    const writer = new Writer()
    nodeClass.state.write(writer, fields)
    return toHex(writer.finish())
  }
  const envelopeText = (index: number, renaming: readonly number[]): string => {
    const { envelopes } = world
    const from = renaming[envelopes.from(index)]
    const to = renaming[envelopes.to(index)]
    const message = messageType.rename(envelopes.message(index), renaming)
    return `${from}>${to} ${toHex(encode(messageType, message))}`
  }
  const nodeText = (node: ExploredNode<N>, local: number, renaming: readonly number[]): string => {
    const { state, fields, disk, application } = node.parts(local)
    return JSON.stringify({
      ...state,
      fields: fields ? fieldsText(fields, renaming) : 'down',
      disk: fieldsText(disk, renaming),
      application: toHex(application.base) + application.commands.map(toHex).join(),
      unsynced: state.unsynced.map((index) =>
        toHex(encode(recordType, recordType.rename(world.record(index), renaming))),
      ),
      outbox: state.outbox
        .map(({ kind, place: index, behind }) => {
          const reply = () => JSON.stringify(world.replies.at(index))
          return `${kind} ${kind === 'message' ? envelopeText(index, renaming) : reply()} ${behind}`
        })
        .sort(),
    })
  }
  return (state, renaming = themselves) => {
    const own: string[] = []
    for (const [index, node] of nodes.entries()) {
      own[renaming[index] as number] = nodeText(node, space.local(state, index), renaming)
    }
    const inFlight = space.inFlight(state).map((index) => envelopeText(index, renaming))
    // The sort is stable, so each ordered link keeps its order.
    const linkOf = (text: string) =>
      world.links.areOrdered ? text.slice(0, text.indexOf(' ')) : text
    inFlight.sort((a, b) => Number(linkOf(a) > linkOf(b)) - Number(linkOf(a) < linkOf(b)))
    const words = space.vector(state)
    const used = words.slice(layout.budgetWords, layout.commandWord)
    const bits = commands.length > 0 ? (words[layout.commandWord] as number) : 0
    const put = commands.flatMap(({ command, node }, index) => {
      if ((bits & (1 << index)) === 0) return []
      const text = toHex(encode(commandType, commandType.rename(command, renaming)))
      return [`${node === undefined ? 'anybody' : renaming[node]} ${text}`]
    })
    const history = space.history(state)
    const changes = histories && renaming !== themselves
    const said = changes ? histories.renamed(history, renaming) : history
    const heard = histories ? JSON.stringify(histories.at(said)) : ''
    return JSON.stringify([own, [...used], put.sort(), inFlight, heard])
  }
}
