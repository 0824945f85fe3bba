// Authenticated Byzantine broadcast (Dolev and Strong 1983). Node 0 sends 1 or 2, which it draws at random. A node
// decides the default value 0 unless it has extracted exactly one value.
//
// Model: synchronous, with reliable channels and signatures. Up to f of the n = f + 2 nodes are Byzantine.
// Theorem: the correct nodes agree after f + 1 rounds, because a chain of f + 1 signatures has a correct signer.
import {
  bool,
  bytes,
  defineProtocol,
  type Infer,
  list,
  machine,
  type NodeId,
  natural,
  nodeId,
  type ProtocolDeclaration,
  set,
  struct,
  union,
} from 'quorate'
import { allDecide, decided, sameDecision } from '../decisions.ts'
import { roundParameters, roundsOfThreeDelays } from '../rounds.ts'

const Link = struct({ signer: nodeId, signature: bytes })
const Message = union({ signed: { value: natural, chain: list(Link) } })
export type Chain = readonly Infer<typeof Link>[]

const sender = 0
const defaultValue = 0

export class DolevStrong extends machine({
  state: {
    round: natural,
    extracted: set(natural),
    toRelay: list(struct({ value: natural, chain: list(Link) })),
    hasDecided: bool,
  },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: roundParameters,
}) {
  f() {
    return this.host.nodes.length - 2
  }

  rounds() {
    return this.f() + 1
  }

  start() {
    if (this.host.self === sender) this.extract(this.host.random() < 0.5 ? 1 : 2, [])
    this.timeout()
  }

  receive(_from: NodeId, { value, chain }: Infer<typeof Message>) {
    if (this.hasDecided || (value !== 1 && value !== 2) || this.extracted.has(value)) return
    if (chain[0]?.signer !== sender || !this.isLongEnough(chain)) return
    const signed = Uint8Array.of(value)
    if (chain.every(({ signer, signature }) => this.host.verify(signer, signed, signature)))
      this.extract(value, chain)
  }

  /** In round r, a value needs the signatures of r different nodes. */
  isLongEnough(chain: Chain) {
    return new Set(chain.map(({ signer }) => signer)).size >= this.round
  }

  extract(value: number, chain: Chain) {
    this.extracted.add(value)
    this.toRelay.push({ value, chain: chain.map((link) => ({ ...link })) })
  }

  timeout() {
    this.round += 1
    if (this.round > this.rounds()) return this.decide()
    for (const { value, chain } of this.toRelay.splice(0)) {
      const link = { signer: this.host.self, signature: this.host.sign(Uint8Array.of(value)) }
      this.broadcast({ kind: 'signed', value, chain: [...chain, link] })
    }
    this.host.setTimer('round', this.parameters.roundMs * 1_000)
  }

  decide() {
    const [value] = this.extracted
    this.hasDecided = true
    this.host.output(decided(this.extracted.size === 1 ? value! : defaultValue))
  }

  propose() {}
  apply() {}
}

export const rolesFor = (f: number) =>
  ({ process: { count: f + 2, crashes: 'stop', maxFaulty: f } }) as const

export const declaration: ProtocolDeclaration<DolevStrong> = {
  name: 'textbook-dolev-strong',
  family: 'byzantine',
  shape: 'none',
  node: DolevStrong,
  synchrony: 'synchronous',
  channels: 'reliable',
  roles: rolesFor(1),
  defaultParameters: roundsOfThreeDelays,
  monitors: [sameDecision],
  goals: [allDecide()],
}

export default defineProtocol(declaration)
