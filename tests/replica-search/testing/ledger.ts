// The application that the replicas run: a list of payments, in two versions and with the flaws that a release may have.
import { currentCommand } from '@quorate/cluster'

/** A payment as version 2 stores it, and as a client sees it. */
export interface Payment {
  readonly id: number
  readonly cents: number
  readonly timeMs: number
  /** A random number. */
  readonly receipt: number
}

export interface Ledger {
  readonly openingCents: number
  readonly payments: Payment[]
  /** A random number that the migration draws. A ledger that began with version 2 has none. */
  readonly serial?: number
}

/** Version 1 counts in euros, so a call or a read that reaches the wrong version gives a wrong amount. */
type OldPayment = Omit<Payment, 'cents'> & { readonly euros: number }

export interface OldLedger {
  readonly openingEuros: number
  readonly payments: OldPayment[]
}

/** What one release does differently from the others, without a new version. */
export type Flaw =
  /** It adds a fee to the payments at these positions of the ledger. */
  | { readonly kind: 'other result'; readonly from: number; readonly to?: number }
  /** It adds the fee too, and stores the payment as an instance of a class, which cannot be hashed. */
  | { readonly kind: 'class instance'; readonly from: number; readonly to?: number }
  | { readonly kind: 'other initial state' }

export interface Release {
  readonly version: 1 | 2
  readonly flaw?: Flaw | undefined
}

/** The price follows from the id, so the right state is known without a second implementation. */
export const centsOf = (id: number) => 100 * (1 + (id % 9))
export const openingCents = 100_000

class PaymentObject {}

const inCents = ({ euros, ...rest }: OldPayment): Payment => ({ ...rest, cents: 100 * euros })

export function resultInCents(old: { position: number; payment: OldPayment }) {
  return { position: old.position, payment: inCents(old.payment) }
}

export function migrate(old: OldLedger): Ledger {
  return { openingCents: 100 * old.openingEuros, payments: old.payments.map(inCents) }
}

/** Both versions of the machine, as a release with this flaw has them. */
export function machinesOf(flaw: Flaw | undefined, onPayment?: (position: number) => void) {
  const book = <Amount extends object>(
    payments: (Omit<Payment, 'cents'> & Amount)[],
    id: number,
    amountWith: (feeEuros: number) => Amount,
  ) => {
    const position = payments.length
    const hasFee = addsFee(flaw, position)
    const { timeMs, random } = currentCommand()
    const payment = { id, timeMs, receipt: random.below(1e6), ...amountWith(hasFee ? 1 : 0) }
    const isInstance = hasFee && flaw?.kind === 'class instance'
    payments.push(isInstance ? Object.assign(new PaymentObject(), payment) : payment)
    onPayment?.(position)
    return { position, payment }
  }
  const openingEuros = openingCents / 100 + (flaw?.kind === 'other initial state' ? 1 : 0)
  const first = {
    state: { openingEuros, payments: [] } as OldLedger,
    commands: {
      pay: ({ payments }: OldLedger, id: number, euros: number) =>
        book(payments, id, (fee) => ({ euros: euros + fee })),
    },
  }
  const second = {
    version: 2,
    previous: first,
    migrate: (old: OldLedger): Ledger => ({
      ...migrate(old),
      serial: currentCommand().random.below(1e9),
    }),
    state: migrate(first.state),
    commands: {
      pay: ({ payments }: Ledger, id: number, cents: number) =>
        book(payments, id, (fee) => ({ cents: cents + 100 * fee })),
    },
    untilSwitch: {
      pay: { arguments: (id: number, cents: number) => [id, cents / 100], result: resultInCents },
    },
  }
  return { first, second }
}

function addsFee(flaw: Flaw | undefined, position: number): boolean {
  if (!flaw || flaw.kind === 'other initial state') return false
  return position >= flaw.from && position < (flaw.to ?? Number.POSITIVE_INFINITY)
}
