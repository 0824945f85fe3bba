/** The node does not accept a payment. The message is a clause that says why. */
export class PaymentRefused extends Error {
  override readonly name = 'PaymentRefused'
}

/** The node of a directory is not running, or does not answer. */
export class NodeUnavailable extends Error {
  override readonly name = 'NodeUnavailable'
  /** The txid of a payment that the node may have accepted before it stopped answering. */
  readonly payment: string | undefined

  constructor(message: string, payment?: string) {
    super(message)
    this.payment = payment
  }
}
