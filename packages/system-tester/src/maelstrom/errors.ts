/** Maelstrom's error codes. Codes from 1000 on belong to the user. */
export const errorCodes = {
  timeout: 0,
  'node-not-found': 1,
  'not-supported': 10,
  'temporarily-unavailable': 11,
  'malformed-request': 12,
  crash: 13,
  abort: 14,
  'key-does-not-exist': 20,
  'key-already-exists': 21,
  'precondition-failed': 22,
  'txn-conflict': 30,
} as const

/** A request was answered with an error, or not at all (code 0). */
export class RequestFailed extends Error {
  override readonly name = 'RequestFailed'
  readonly code: number
  /** The message without the name of the code. */
  readonly text: string

  constructor(code: number, text = '') {
    const [name = `error ${code}`] =
      Object.entries(errorCodes).find(([, known]) => known === code) ?? []
    super(text === '' ? name : `${name}: ${text}`)
    this.code = code
    this.text = text
  }

  /** Whether the request certainly had no effect. */
  get isDefinite(): boolean {
    const { code } = this
    return (
      code !== errorCodes.timeout &&
      code !== errorCodes.crash &&
      Object.values<number>(errorCodes).includes(code)
    )
  }
}

/** A reply lacks a field, has one too many, or has a value of the wrong type. The message says which. */
export class MalformedReply extends Error {
  override readonly name = 'MalformedReply'
}
