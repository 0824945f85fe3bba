import { decode, encode, list, type StateMachine, text } from '@quorate/protocol-api'
import { type Value, valueIn } from '../../kit/values.ts'
import { type Balances, samsDollars } from './snapshot.ts'

const payeeList = list(text)
const noBytes = new Uint8Array(0)

/** The state machine of Raft and PBFT. A command names a payee of Sam's $100, and an empty command does nothing. */
export class Bank implements StateMachine {
  /** In the order of the log. The first payment takes all of Sam's money, so the second is refused. */
  #payees: string[] = []

  get balances(): Balances {
    return { Sam: 0, A: 0, B: 0, [this.#payees[0] ?? 'Sam']: samsDollars }
  }

  statusOf(payee: Value): 'final' | 'refused' | undefined {
    if (this.#payees[0] === payee) return 'final'
    return this.#payees.includes(payee) ? 'refused' : undefined
  }

  apply(command: Uint8Array): Uint8Array {
    if (command.length > 0) this.#payees.push(valueIn(command))
    return noBytes
  }

  query(): Uint8Array {
    return this.snapshot()
  }

  snapshot(): Uint8Array {
    return encode(payeeList, this.#payees)
  }

  restore(snapshot: Uint8Array): void {
    this.#payees = decode(payeeList, snapshot)
  }

  undo(): void {
    throw new Error('a log protocol never undoes a command')
  }

  forgetUndo(): void {}
}

export function bankOf(node: { readonly host: { readonly application: StateMachine } }): Bank {
  return node.host.application as Bank
}
