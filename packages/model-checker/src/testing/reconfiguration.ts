// Leader election with reconfiguration outside the log, as in MongoDB (Schultz, Zhou, Dardik and Tripakis 2021).
// A leader removes one voter at a time. Before that, a quorum must have stored its configuration in its own term.

import {
  durable,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  nodeSet,
  oneOf,
  type RequestId,
  struct,
  union,
} from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'

const Configuration = struct({ voters: list(nodeId), version: natural, term: natural })
type Configuration = Infer<typeof Configuration>
const Message = union({
  requestVote: { term: natural, configuration: Configuration },
  vote: { term: natural },
  install: { term: natural, configuration: Configuration },
  installed: { term: natural, version: natural },
})
const Record = union({ term: { term: natural }, configuration: { configuration: Configuration } })
const Command = union({ remove: { voter: nodeId } })

class Reconfiguration extends machine({
  state: {
    term: durable(natural),
    configuration: durable(Configuration),
    role: oneOf('follower', 'candidate', 'leader'),
    supporters: nodeSet,
  },
  message: Message,
  record: Record,
  command: Command,
  timers: ['election'],
  parameters: {},
}) {
  start() {
    if (this.configuration.version === 0)
      this.store({ voters: [...this.host.nodes], version: 1, term: 0 })
    this.host.setTimer('election', 1_000_000 + 300_000 * this.host.self)
  }

  timeout() {
    this.start()
    if (this.role === 'leader' || !this.configuration.voters.includes(this.host.self)) return
    this.record({ kind: 'term', term: this.term + 1 })
    this.role = 'candidate'
    this.supporters = new Set([this.host.self])
    this.broadcast({ kind: 'requestVote', term: this.term, configuration: this.configuration })
  }

  propose({ voter }: Infer<typeof Command>, request: RequestId) {
    const { voters, version, term } = this.configuration
    const mayRemove = voters.includes(voter) && voter !== this.host.self && voters.length > 2
    if (this.role !== 'leader' || !this.hasQuorum() || !mayRemove)
      return this.host.reply(request, { kind: 'refused', reason: 'not now', leader: undefined })
    const others = voters.filter((node) => node !== voter)
    this.spread({ voters: others, version: version + 1, term })
    this.host.reply(request, { kind: 'done', result: new Uint8Array(0) })
  }

  receive(from: NodeId, message: Infer<typeof Message>) {
    const isNewTerm = message.term > this.term
    if (isNewTerm) {
      this.record({ kind: 'term', term: message.term })
      this.role = 'follower'
    }
    if (message.term < this.term) return
    const { term } = this
    if (message.kind === 'requestVote') {
      if (isNewTerm && this.compare(message.configuration) >= 0)
        this.host.send(from, { kind: 'vote', term })
    } else if (message.kind === 'install') {
      if (this.compare(message.configuration) > 0) this.store(message.configuration)
      if (this.compare(message.configuration) === 0)
        this.host.send(from, { kind: 'installed', term, version: this.configuration.version })
    } else if (message.kind === 'installed') {
      if (this.role === 'leader' && message.version === this.configuration.version)
        this.supporters.add(from)
    } else if (this.role === 'candidate') {
      this.supporters.add(from)
      if (this.hasQuorum()) this.lead()
    }
  }

  lead() {
    this.role = 'leader'
    this.spread({ ...this.configuration, term: this.configurationTermOfLeader() })
  }

  configurationTermOfLeader(): number {
    return this.term
  }

  /** Positive if the other configuration is newer than this node's. */
  compare(other: Configuration): number {
    return other.term - this.configuration.term || other.version - this.configuration.version
  }

  hasQuorum(): boolean {
    const { voters } = this.configuration
    return 2 * voters.filter((node) => this.supporters.has(node)).length > voters.length
  }

  spread(configuration: Configuration) {
    this.store(configuration)
    this.supporters = new Set([this.host.self])
    this.broadcast({ kind: 'install', term: this.term, configuration })
  }

  store(configuration: Configuration) {
    this.record({ kind: 'configuration', configuration })
  }

  apply(record: Infer<typeof Record>) {
    if (record.kind === 'term') this.term = record.term
    else this.configuration = Configuration.copy(record.configuration)
  }
}

class ComparesOnlyVersions extends Reconfiguration {
  override compare(other: Configuration): number {
    return other.version - this.configuration.version
  }
}

class KeepsConfigurationTerm extends Reconfiguration {
  override configurationTermOfLeader(): number {
    return this.configuration.term
  }
}

const property = 'one leader per term'

export const reconfiguration = defineProtocol({
  name: 'reconfiguration',
  family: 'crash',
  shape: 'none',
  node: Reconfiguration,
  invariants: [
    {
      property,
      broken(nodes) {
        const leaders = [...nodes].filter(([, { role }]) => role === 'leader')
        const terms = new Set(leaders.map(([, { term }]) => term))
        return terms.size === leaders.length
          ? undefined
          : { nodes: leaders.map(([id]) => id), message: 'two of them lead the same term' }
      },
    },
  ],
  mutants: [
    {
      name: 'compares-only-versions',
      bug: 'Configurations are ordered by their versions alone.',
      breaks: [property],
      node: ComparesOnlyVersions,
    },
    {
      name: 'keeps-configuration-term',
      bug: 'A new leader does not stamp the configuration with its term.',
      breaks: [property],
      node: KeepsConfigurationTerm,
    },
  ],
})
