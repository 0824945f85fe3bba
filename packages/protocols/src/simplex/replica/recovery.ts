import { maxOf } from '@quorate/protocol-api'
import { restoreState } from '../../bft-log/execution.ts'
import { remember } from '../../bft-log/requests.ts'
import { executedAt, executeFinalised } from './execution.ts'
import { genesis } from './messages.ts'
import type { Replica } from './replica.ts'

/** Rebuilds the volatile state from the disk, at the first start and after a crash. */
export function recover(node: Replica): void {
  const { checkpoint, finalisation, host } = node
  // A certificate is on disk before anything is signed in a later view, so a node never returns to a view.
  node.view = 1 + maxOf([finalisation.view, ...node.certificates.keys()])
  node.executed = { view: genesis.view, block: genesis.block, height: 0 }
  if (checkpoint !== undefined) {
    node.executed = executedAt(checkpoint)
    restoreState(node, checkpoint.content)
  }
  executeFinalised(node, false)
  for (const { view, requests } of inViewOrder(node.blocks)) {
    if (view > node.executed.view) for (const request of requests) remember(node, request)
  }
  for (const statement of inViewOrder(node.signed).flat()) {
    node.count(host.self, statement, node.signatureOf(statement))
  }
}

function inViewOrder<T>(byView: ReadonlyMap<number, T>): T[] {
  return [...byView].sort(([left], [right]) => left - right).map(([, value]) => value)
}
