import { decode, encode, equalBytes, machine } from '@quorate/protocol-api'
import { LogCommand } from '../../bft-log/log-node.ts'
import {
  Block,
  BlockContent,
  BlockRef,
  type Certificate,
  ReplicaMessage,
  ReplicaRecord,
  type Statement,
} from './messages.ts'
import { replicaParameters } from './parameters.ts'
import { replicaState } from './state.ts'

/** The durable state of a replica, and the questions that the rules ask about it. */
export abstract class ReplicaStore extends machine({
  state: replicaState,
  message: ReplicaMessage,
  record: ReplicaRecord,
  command: LogCommand,
  timers: ['view', 'fetch'],
  parameters: replicaParameters,
}) {
  /** The only code that writes durable fields, both in normal operation and during WAL replay. */
  apply(record: ReplicaRecord): void {
    switch (record.kind) {
      case 'block':
        this.blocks.set(record.block.view, record.block)
        break
      case 'signed':
        append(this.signed, record.statement)
        break
      case 'certificate':
        this.applyCertificate(record.certificate)
        break
      case 'checkpoint':
        this.checkpoint = record.checkpoint
        dropThrough(this.blocks, decode(BlockRef, record.checkpoint.data).view)
        break
    }
  }

  private applyCertificate(certificate: Certificate): void {
    if (certificate.kind !== 'finalisation') return append(this.certificates, certificate)
    this.finalisation = certificate
    dropThrough(this.certificates, certificate.view)
    dropThrough(this.signed, certificate.view)
  }

  /** This node's own statement of a kind in a view that is not final, if it has signed one. */
  ownStatement(kind: Statement['kind'], view: number): Statement | undefined {
    return this.signed.get(view)?.find((statement) => statement.kind === kind)
  }

  hasSigned(kind: Statement['kind'], view: number): boolean {
    return this.ownStatement(kind, view) !== undefined
  }

  /** A block of this view that is known to be notarised. A final block is notarised too. */
  notarisedIn(view: number): BlockRef | undefined {
    if (view === this.finalisation.view) return this.finalisation
    return this.certificates.get(view)?.find(({ kind }) => kind === 'notarisation')
  }

  isNotarised({ view, block }: BlockRef): boolean {
    if (view === this.finalisation.view) return equalBytes(block, this.finalisation.block)
    return view > this.finalisation.view && this.hasCertificate('notarisation', { view, block })
  }

  isNullified(view: number): boolean {
    return this.certificates.get(view)?.some(({ kind }) => kind === 'nullification') ?? false
  }

  /** Does this node have the certificate, or a finalisation that makes it useless? */
  hasCertificate(kind: Certificate['kind'], { view, block }: BlockRef): boolean {
    if (view <= this.finalisation.view) return true
    const known = this.certificates.get(view)
    return known?.some((one) => one.kind === kind && equalBytes(one.block, block)) ?? false
  }

  blockOf({ view, block: id }: BlockRef): Block | undefined {
    const block = this.blocks.get(view)
    return block !== undefined && equalBytes(block.id, id) ? block : undefined
  }

  /** The block and its ancestors, newest first, as far as they are here and later than the view `after`. */
  *branch(tip: BlockRef, after: number): Generator<Block> {
    let block = this.blockOf(tip)
    while (block !== undefined && block.view > after) {
      yield block
      block = this.blockOf(block.parent)
    }
  }

  createBlock(view: number, parent: BlockRef, requests: Block['requests']): Block {
    const content = { view, parent: { view: parent.view, block: parent.block }, requests }
    return Block({ id: this.idOf(content), ...content })
  }

  idOf({ view, parent, requests }: Pick<Block, 'view' | 'parent' | 'requests'>): Uint8Array {
    return this.host.hash(encode(BlockContent, { view, parent, requests: [...requests] }))
  }
}

function append<T extends { readonly view: number }>(byView: Map<number, T[]>, item: T): void {
  const items = byView.get(item.view)
  if (items === undefined) byView.set(item.view, [item])
  else items.push(item)
}

/** Deletes the entries of `last` and of all earlier views. */
export function dropThrough(byView: Map<number, unknown>, last: number): void {
  for (const view of byView.keys()) if (view <= last) byView.delete(view)
}
