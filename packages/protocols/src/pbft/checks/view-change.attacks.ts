import { list, type NodeId, option, withFields } from '@quorate/protocol-api'
import type { NewViewContent } from '../new-view-content.ts'
import {
  type Message,
  nullDigest,
  type PrePrepare,
  PreparedCertificate,
  ViewChange,
} from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'
import { ForgesCheckpoints } from './checkpoints.attacks.ts'

/** Leaves a view as if it had only just started: without a checkpoint, and with nothing prepared. */
export class OmitsPrepared extends Pbft {
  override makeViewChange(): ViewChange {
    const { view } = this
    const stable = undefined
    const prepared: PreparedCertificate[] = []
    const signature = this.sign({ kind: 'viewChange', view, stable, prepared })
    return ViewChange({ view, replica: this.host.self, stable, prepared, signature })
  }
}

/** A new primary that replaces all prepared batches with null requests. */
export class ForgesNewView extends Pbft {
  override prePreparesOf(content: NewViewContent): PrePrepare[] {
    return super.prePreparesOf({ ...content, digests: content.digests.map(() => nullDigest) })
  }
}

/** Sends a view change with a forged checkpoint, and serves its state on request. */
export class ForgesViewChangeCheckpoint extends ForgesCheckpoints {
  override makeViewChange(): ViewChange {
    const { view } = this
    const stable = this.forgedCertificate()
    const prepared: PreparedCertificate[] = []
    const signature = this.sign({ kind: 'viewChange', view, stable, prepared })
    return ViewChange({ view, replica: this.host.self, stable, prepared, signature })
  }
}

/** Sends a view change that claims null requests were prepared instead of the real batches. */
export class ForgesPrepared extends Pbft {
  override preparedCertificates(): PreparedCertificate[] {
    const backups = this.host.nodes.filter((node) => node !== this.primaryOf(this.view - 1))
    const count = Math.max(0, this.highest - this.lowWatermark)
    return Array.from({ length: count }, (_, i) => {
      const sequence = this.lowWatermark + 1 + i
      const prePrepare = this.signPrePrepare(this.view - 1, sequence, nullDigest)
      const { signature } = prePrepare
      const prepares = backups
        .slice(0, this.preparesNeeded)
        .map((replica) => ({ replica, signature }))
      return PreparedCertificate({ prePrepare, prepares })
    })
  }
}

/** A new primary that begins with the first view changes it ever saw, as if nothing had happened since. */
export class ReusesViewChanges extends withFields(Pbft, { first: list(option(ViewChange)) }) {
  override start(): void {
    this.first = this.host.nodes.map(() => undefined)
    super.start()
  }

  override announceViewChange(): void {
    super.announceViewChange()
    const { self } = this.host
    this.first[self] ??= this.viewChanges[self]
  }

  override onViewChange(from: NodeId, message: Message<'viewChange'>): void {
    this.first[from] ??= message.viewChange
    super.onViewChange(from, message)
  }

  override viewChangesForNewView(): ViewChange[] {
    const first = this.first.filter((viewChange) => viewChange !== undefined)
    return first.length < this.quorum ? super.viewChangesForNewView() : first.slice(0, this.quorum)
  }
}

/** A new primary that forges the others' view changes, claiming that nothing was prepared. */
export class ForgesViewChanges extends Pbft {
  override viewChangesForNewView(): ViewChange[] {
    const { view } = this
    const signature = this.sign({ kind: 'viewChange', view, stable: undefined, prepared: [] })
    return this.host.nodes
      .slice(0, this.quorum)
      .map((replica) => ViewChange({ view, replica, stable: undefined, prepared: [], signature }))
  }
}
