// An observed-remove set without tombstones (Bieniusa et al. 2012). Each replica answers alone, and gossips its
// whole state. All replicas but one may stay down. A result lists the tags that the replica has after the command.
//
// quorate check ./bench/bugs/specifications/or-set.ts+add-keeps-old-tag

import {
  byNode,
  defineProtocol,
  durable,
  encode,
  equalBytes,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  type RequestId,
  struct,
  text,
  union,
} from 'quorate'

/** One add of an element: the replica that executed it, and how many adds that replica had executed by then. */
const Tag = struct({ element: text, origin: nodeId, counter: natural })
const Tags = list(Tag)
const State = union({ state: { tags: Tags, seen: byNode(natural) } })
const Command = union({ add: { element: text }, remove: { element: text }, read: {} })
type Tag = Infer<typeof Tag>
type State = Infer<typeof State>
const gossipMicros = 200_000

const hasTag = (tags: readonly Tag[], { origin, counter }: Tag) =>
  tags.some((tag) => tag.origin === origin && tag.counter === counter)
const hasElement = (tags: readonly Tag[], element: string) =>
  tags.some((tag) => tag.element === element)

class OrSet extends machine({
  // `seen` is a version vector. A tag that it covers and that is not in `tags` has been removed.
  state: { tags: durable(Tags), seen: durable(byNode(natural)) },
  message: State,
  record: State,
  command: Command,
  timers: ['gossip'],
  parameters: {},
}) {
  start() {
    this.host.setTimer('gossip', gossipMicros)
  }

  propose(command: Infer<typeof Command>, request: RequestId) {
    if (command.kind === 'add') this.add(command.element)
    if (command.kind === 'remove') this.remove(command.element)
    this.host.reply(request, { kind: 'done', result: encode(Tags, this.tags) })
  }

  add(element: string) {
    const origin = this.host.self
    const counter = (this.seen[origin] ?? 0) + 1
    const others = this.tags.filter((tag) => tag.element !== element)
    this.store([...others, { element, origin, counter }], (node) =>
      node === origin ? counter : (this.seen[node] ?? 0),
    )
  }

  remove(element: string) {
    this.store(this.tagsWithout(element), (node) => this.seen[node] ?? 0)
  }

  tagsWithout(element: string) {
    return this.tags.filter((tag) => tag.element !== element)
  }

  receive(_from: NodeId, { tags, seen }: State) {
    const kept = this.tags.filter((tag) => hasTag(tags, tag) || !this.covers(seen, tag))
    const added = tags.filter((tag) => !hasTag(this.tags, tag) && !this.covers(this.seen, tag))
    this.store([...kept, ...added], (node) =>
      this.mergeCounters(this.seen[node] ?? 0, seen[node] ?? 0),
    )
  }

  covers(seen: State['seen'], { origin, counter }: Tag) {
    return counter <= (seen[origin] ?? 0)
  }

  mergeCounters(own: number, received: number) {
    return Math.max(own, received)
  }

  timeout() {
    this.gossip()
    this.host.setTimer('gossip', gossipMicros)
  }

  gossip() {
    this.broadcast(this.snapshot())
  }

  apply({ tags, seen }: State) {
    this.tags = [...tags]
    this.seen = [...seen]
  }

  store(tags: Tag[], seenOf: (node: NodeId) => number) {
    const next: State = { kind: 'state', tags, seen: this.host.nodes.map(seenOf) }
    if (!equalBytes(encode(State, next), encode(State, this.snapshot()))) this.record(next)
  }

  snapshot(): State {
    const seen = this.host.nodes.map((node) => this.seen[node] ?? 0)
    return { kind: 'state', tags: [...this.tags], seen }
  }
}

class NewestTagNotCovered extends OrSet {
  override covers(seen: State['seen'], { origin, counter }: Tag) {
    return counter < (seen[origin] ?? 0)
  }
}

class VersionVectorOverwritten extends OrSet {
  override mergeCounters(_own: number, received: number) {
    return received
  }
}

class AddKeepsOldTag extends OrSet {
  override add(element: string) {
    if (!hasElement(this.tags, element)) super.add(element)
  }
}

class RemovesOneTag extends OrSet {
  override tagsWithout(element: string) {
    return this.tags.filter((tag) => tag !== this.tags.find((one) => one.element === element))
  }
}

class EmptySetNotGossiped extends OrSet {
  override gossip() {
    if (this.tags.length > 0) super.gossip()
  }
}

/** For each element whose latest command is an add: that add. */
type LatestAdds = Map<string, { client: number; sequence: number; acknowledgedBy?: NodeId }>

export default defineProtocol({
  name: 'or-set',
  family: 'crash',
  shape: 'none',
  node: OrSet,
  synchrony: 'asynchronous',
  resilience: { bound: 'n > f', maximumFaulty: (nodes) => nodes - 1 },
  result: Tags,
  commands: ({ random }) =>
    random.bernoulli(0.6) ? { kind: 'add', element: random.pick(['a', 'b']) } : { kind: 'read' },
  // A client removes an element that it has read.
  nextCommand: ({ command, result }) =>
    command.kind === 'read' && result?.[0]
      ? { kind: 'remove', element: result[0].element }
      : undefined,
  monitors: [
    {
      property: 'a command takes effect at its replica',
      replied(_state, { node, command, result }) {
        if (command.kind === 'read') return
        if (hasElement(result, command.element) === (command.kind === 'add')) return
        return `node ${node} did not ${command.kind} '${command.element}'`
      },
    },
    {
      property: 'a removed tag never returns',
      initial: { replicas: new Map<NodeId, { tags: readonly Tag[]; highest: number[] }>() },
      replied({ replicas }, { node, nodes, result }) {
        const { tags, highest } = replicas.get(node) ?? { tags: [], highest: nodes.map(() => 0) }
        const old = result.find(
          (tag) => !hasTag(tags, tag) && tag.counter <= (highest[tag.origin] ?? 0),
        )
        if (old) return `'${old.element}' is back at node ${node}, with a tag that was removed`
        for (const { origin, counter } of result)
          highest[origin] = Math.max(counter, highest[origin] ?? 0)
        replicas.set(node, { tags: result, highest })
        return undefined
      },
    },
  ],
  goals: [
    {
      property: 'the replicas converge',
      eventually: ({ nodes }) =>
        [...nodes.values()].every((one) =>
          [...nodes.values()].every((other) => one.tags.every((tag) => hasTag(other.tags, tag))),
        ),
    },
    {
      property: 'an add wins over earlier removes',
      initial: { adds: new Map() as LatestAdds },
      requested({ adds }, { client, sequence, command }) {
        if (command.kind === 'add') adds.set(command.element, { client, sequence })
        if (command.kind === 'remove') adds.delete(command.element)
      },
      replied({ adds }, { node, client, sequence }) {
        for (const add of adds.values())
          if (add.client === client && add.sequence === sequence) add.acknowledgedBy = node
      },
      // An add is lost with its replica if that stays down.
      eventually: ({ nodes, state }) =>
        [...state.adds].every(
          ([element, { acknowledgedBy = -1 }]) =>
            !nodes.has(acknowledgedBy) ||
            [...nodes.values()].every(({ tags }) => hasElement(tags, element)),
        ),
    },
  ],
  mutants: [
    {
      name: 'newest-tag-not-covered',
      node: NewestTagNotCovered,
      bug: 'The version vector is compared with < instead of <=, so gossip brings back a removed tag if it is the newest of its origin.',
      breaks: ['a removed tag never returns'],
    },
    {
      name: 'version-vector-overwritten',
      node: VersionVectorOverwritten,
      bug: 'A merge takes the received version vector instead of the maximum, so a replica forgets its removes and reuses its counters.',
      breaks: ['a removed tag never returns', 'an add wins over earlier removes'],
    },
    {
      name: 'add-keeps-old-tag',
      node: AddKeepsOldTag,
      bug: 'Adding an element that is present makes no new tag, so an earlier remove at another replica undoes the add.',
      breaks: ['an add wins over earlier removes'],
    },
    {
      name: 'removes-one-tag',
      node: RemovesOneTag,
      bug: 'A remove drops only the first tag, so an element that two replicas added concurrently stays in the set.',
      breaks: ['a command takes effect at its replica'],
    },
    {
      name: 'empty-set-not-gossiped',
      node: EmptySetNotGossiped,
      bug: 'An empty replica sends no gossip, so the others never learn that the last element was removed.',
      breaks: ['the replicas converge'],
    },
  ],
})
