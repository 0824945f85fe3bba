/** The only error that a decoder throws: the bytes are not a valid value of the type. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError'
}
