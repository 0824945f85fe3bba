import {
  bytes,
  encode,
  type Infer,
  type NodeId,
  natural,
  option,
  struct,
  withFields,
} from '@quorate/protocol-api'
import { CheckpointContent, type Message, nullDigest, StableCertificate } from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'
import { digestOfParts, partDigests } from '../state-transfer.ts'

/** Answers state transfer with wrong digests of the parts, or with the right digests and wrong parts. */
export class SendsWrongState extends Pbft {
  override onFetchState(from: NodeId, message: Message<'fetchState'>): void {
    const { sequence, part } = message
    if (part > 0 && sequence === this.lowWatermark) {
      const { statePartBytes } = this.parameters
      const data = this.stableContent.slice((part - 1) * statePartBytes, part * statePartBytes)
      const last = data.length - 1
      data[last] = (data[last] as number) ^ 1
      this.host.send(from, { kind: 'statePart', sequence, part, data })
    } else if (this.host.random() < 0.5) {
      this.host.send(from, { kind: 'stateParts', sequence, digests: [nullDigest] })
    } else super.onFetchState(from, message)
  }
}

const Forged = struct({ sequence: natural, content: bytes })
type Forged = Infer<typeof Forged>

/** Offers a forged state, one entry ahead of the real one, as a stable checkpoint. */
export class ForgesCheckpoints extends withFields(Pbft, { forged: option(Forged) }) {
  override onStatus(from: NodeId, status: Message<'status'>): void {
    super.onStatus(from, status)
    this.host.send(from, { kind: 'stable', certificate: this.forgedCertificate() })
  }

  /** No other replica has signed it. */
  forgedCertificate(): StableCertificate {
    const { sequence, content } = this.forge()
    const digest = digestOfParts(this, partDigests(this, content))
    const signature = this.sign({ kind: 'checkpoint', sequence, digest })
    const checkpoints = [{ replica: this.host.self, signature }]
    return StableCertificate({ sequence, digest, checkpoints })
  }

  override onFetchState(from: NodeId, message: Message<'fetchState'>): void {
    const { sequence, part } = message
    const { forged } = this
    if (forged?.sequence !== sequence) return super.onFetchState(from, message)
    const { content } = forged
    if (part === 0) {
      this.host.send(from, { kind: 'stateParts', sequence, digests: partDigests(this, content) })
      return
    }
    const { statePartBytes } = this.parameters
    const data = content.subarray((part - 1) * statePartBytes, part * statePartBytes)
    this.host.send(from, { kind: 'statePart', sequence, part, data })
  }

  /** Keeps the same forged state until execution has passed it, because others take a while to fetch it. */
  private forge(): Forged {
    if (this.forged !== undefined && this.forged.sequence > this.executed) return this.forged
    const { checkpointInterval } = this.parameters
    const sequence = (Math.floor(this.executed / checkpointInterval) + 1) * checkpointInterval
    const content = encode(CheckpointContent, {
      index: this.index + 1,
      sessions: this.sessions,
      machine: this.host.application.snapshot(),
    })
    this.forged = { sequence, content }
    return this.forged
  }
}
