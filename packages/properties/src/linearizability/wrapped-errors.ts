import { ProtocolError } from '@quorate/protocol-api/contract/protocol-error'

/** The models of protocols and of systems are wrapped, so that their errors are already fit for the user. */
export function namesItsCause(error: unknown): boolean {
  return error instanceof ProtocolError || Object(error).name === 'UsageError'
}
