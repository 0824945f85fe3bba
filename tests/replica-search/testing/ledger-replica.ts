import { createReplica, type Replica, type ReplicaOptions } from '@quorate/cluster'
import { check, reached } from './facts.ts'
import {
  type Ledger,
  machinesOf,
  migrate,
  type Payment,
  type Release,
  resultInCents,
} from './ledger.ts'

/** A replica of either release, with the calls of version 2. */
export interface LedgerReplica {
  readonly replica: Pick<Replica, 'status' | 'backup' | 'keepThisState' | 'close'>
  pay(id: number, cents: number): Promise<{ readonly position: number; readonly payment: Payment }>
  read(): Promise<Ledger>
}

export async function openLedger(
  { version, flaw }: Release,
  options: Omit<ReplicaOptions<object, never>, 'machine'>,
): Promise<LedgerReplica> {
  const { first, second } = machinesOf(flaw, snapshotDetector())
  if (version === 1) {
    const replica = await createReplica({ ...options, machine: first })
    return {
      replica,
      pay: async (id, cents) => resultInCents(await replica.run.pay(id, cents / 100)),
      read: () => replica.read(migrate),
    }
  }
  const replica = await createReplica({ ...options, machine: second })
  void checkSerial(replica.observe(({ serial }) => serial))
  const asPlainData = ({ openingCents, payments }: Ledger) => ({
    openingCents,
    payments: payments.map((payment) => ({ ...payment })),
  })
  let reads = 0
  return {
    replica,
    pay: replica.run.pay,
    // Until the switch, every other read gets a preview of the migration.
    read: () => replica.read(asPlainData, reads++ % 2 === 0 ? { previous: migrate } : {}),
  }
}

/** No command changes the serial, so a second value shows that the first was a preview's guess. */
async function checkSerial(observed: AsyncIterable<number | undefined>): Promise<void> {
  let first: number | undefined
  for await (const serial of observed) {
    first ??= serial
    check(
      'a reader gets only committed values',
      serial !== first && `the serial was ${first}, and is now ${serial}`,
    )
  }
}

/** No event tells of a snapshot that has arrived, but the machine then skips some payments. */
function snapshotDetector(): (position: number) => void {
  let previous = Number.POSITIVE_INFINITY
  return (position) => {
    if (position > previous + 1) reached('a replica installs a snapshot from its leader')
    previous = position
  }
}
