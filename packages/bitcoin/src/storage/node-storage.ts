import type { NakamotoRecord } from '@quorate/protocols/nakamoto'
import { StorageFailure } from '../log-writer.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { ChainLog } from './chain-log.ts'
import type { DataDirectory } from './data-directory.ts'

/** Makes a node durable: replays its earlier records, and logs new ones. */
export async function keepOnDisk(node: RegtestNode, directory: DataDirectory): Promise<ChainLog> {
  const log = await directory.openChainLog({
    replay: (record) => node.machine.apply(record),
    durable: (position) => node.host.becameDurable(position),
    failed: (error) => directory.logs.fail(error),
  })
  // A request that waits for the disk has had its effect in memory, and parts of that may be stored.
  const doubt = 'It is not known whether this request was carried out'
  void directory.logs.failed.then(({ message, cause }) =>
    node.fail(new StorageFailure(`${message}. ${doubt}`, { cause })),
  )
  node.host.keepRecords(log)
  // New blocks must differ from earlier ones that are now invalid, so the random stream must not
  // restart.
  node.random.drawn = log.appended
  return log
}

/** The records that reproduce a node's durable state. */
export function recordsOf({ machine }: RegtestNode): NakamotoRecord[] {
  return [
    ...machine.blocks.map((block) => ({ kind: 'block', block, active: false }) as const),
    { kind: 'tip', block: machine.activeTip },
    ...[...machine.marks].map(([block, as]) => ({ kind: 'mark', block, as }) as const),
  ]
}
