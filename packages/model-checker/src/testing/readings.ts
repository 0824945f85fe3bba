import type { AnyNode, AnyNodeClass, NodeId } from '@quorate/protocol-api'
import type { RandomNode } from './random-protocol.ts'

type Nodes = ReadonlyMap<NodeId, RandomNode>

/** What a property computes from the live nodes of a random protocol. */
export type Reading = (nodes: ReadonlyMap<NodeId, AnyNode>, nodeClass: AnyNodeClass) => string

/** The hosts of the two model checkers differ, and the order of a set is no part of a state. */
export function plainText(value: unknown): string {
  return JSON.stringify(value ?? null, (key, part) => {
    if (key === 'host') return undefined
    return part instanceof Set ? [...part].sort((left, right) => left - right) : part
  })
}

const each = (read: (node: RandomNode, nodeClass: AnyNodeClass) => unknown) => {
  return (nodes: Nodes, nodeClass: AnyNodeClass) =>
    [...nodes.values()].map((node) => read(node, nodeClass))
}

const ways: { readonly [name: string]: (nodes: Nodes, nodeClass: AnyNodeClass) => unknown } = {
  'one field': each(({ phase }) => phase),
  'a field only on some paths': each((node) => (node.phase === 2 ? node.kept : -1)),
  'three fields, each on fewer paths': each(
    (node) => node.kept === 1 && (node.phase === 0 ? node.heard : node.favourite),
  ),
  'a field of one node, depending on another node': (nodes) =>
    nodes.get(0)?.phase === 1 ? nodes.get(1)?.favourite : nodes.get(0)?.kept,
  'the node that a field names': (nodes) => nodes.get(nodes.get(1)?.favourite ?? 1)?.phase,
  'the nodes up to the first match': (nodes) =>
    [...nodes.values()].find(({ phase }) => phase > 0)?.heard,
  'only one node': (nodes) => nodes.get(1)?.heard.size,
  'a getter': each((node) => node.hasKept),
  'a method': each((node) => node.hasHeardFavourite()),
  'the clock': each(({ host }) => host.now()),
  'the clock only on some paths, through a method': each((node) => node.timeOfPhaseOne()),
  'the id from the host': each((node) => node.kept > 0 && node.host.self),
  'Object.keys': each((node) =>
    Object.keys(node).map((key) => key === 'host' || Reflect.get(node, key)),
  ),
  'a spread': each((node) => ({ ...node }).favourite),
  'a spread only on some paths': each((node) => node.phase === 1 && { ...node }),
  'a property descriptor': each((node) => Object.getOwnPropertyDescriptor(node, 'kept')?.value),
  'JSON.stringify': each((node) => plainText(node)),
  'the operator in': each((node) => ['kept' in node && node.kept, 'hasKept' in node, 'no' in node]),
  instanceof: each((node, nodeClass) => node instanceof nodeClass && node.phase),
  'the identity of nodes': (nodes) => [...nodes.values()].indexOf(nodes.get(1) as RandomNode),
  'the number of live nodes': (nodes) => nodes.size,
  'whether a node is down': (nodes) => nodes.has(1),
  'a field only while a node is down': (nodes) => !nodes.has(0) && nodes.get(1)?.phase,
  'forEach and the keys': (nodes) => {
    const phases: number[] = []
    nodes.forEach(({ phase }) => void phases.push(phase))
    return [[...nodes.keys()], Math.max(0, ...phases)]
  },
}

/**
 * The ways in which a property may read the nodes, by name. A model checker that skips a property in states that look
 * the same to it must notice every one of them.
 */
export const readings: readonly (readonly [name: string, read: Reading])[] = Object.entries(
  ways,
).map(([name, read]) => [name, (nodes, nodeClass) => plainText(read(nodes as Nodes, nodeClass))])
