// oxlint-disable error-text/no-matching -- Redis puts its error codes into the text, and the other wordings only choose advice
import { passwordVariable } from '../input/redis-address.ts'

/** Whether the server has answered a request with this error. */
export function isReply(error: unknown): error is Error {
  return error instanceof Error && error.name === 'ReplyError'
}

/** Whether the error comes from a server that has just lost the role of the primary, or is not ready yet. */
export function isOfFailover({ message }: Error): boolean {
  return /\b(READONLY|UNBLOCKED|MASTERDOWN|LOADING|CLUSTERDOWN)\b/.test(message)
}

/** Whether the server lacks the right password, or has denied the user a command or a key. */
export function isAccessDenied({ message }: Error): boolean {
  return wrongPassword.test(message) || noPermission.test(message)
}

const wrongPassword = /NOAUTH|WRONGPASS|invalid password|no password/i
/** Inside a script, the wording depends on the version of Redis. */
const noPermission = /NOPERM|ACL failure|user executing the script/

/** Says why a server cannot be used, and what to do about it. */
export function reasonOf(error: unknown): string {
  const { code, message = '' } = error as { readonly code?: string; readonly message?: string }
  if (isReply(error)) return refusalOf(message)
  if (code === 'ECONNREFUSED') return 'nothing is listening there'
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'there is no such host'
  if (code === 'ETIMEDOUT' || /timeout/i.test(message)) return 'it does not answer'
  if (code === 'ECONNRESET' || code === 'EPIPE')
    return 'it closed the connection: for TLS, write rediss://'
  if (code === 'EPROTO' || /SSL/.test(message)) return 'it does not speak TLS: write redis://'
  if (/certificate/i.test(message))
    return `its certificate is not trusted (${message.split(/[;\n]/)[0]}): add the CA certificate to NODE_EXTRA_CA_CERTS`
  if (/RESP type/.test(message)) return 'the server there is not Redis'
  return message.split('\n')[0] || String(code)
}

function refusalOf(message: string): string {
  // The arguments of an unknown command may include the password.
  const [reply = ''] = message.split(/\n|, with args beginning with|\.? script: /)
  if (wrongPassword.test(reply))
    return `the password is missing or wrong: write redis://:PASSWORD@HOST, or set ${passwordVariable}`
  if (noPermission.test(reply))
    return `the user lacks a permission (${reply}): give it the ACL rules ~* +@all -@admin`
  if (/\bOOM\b/.test(reply)) return 'it is out of memory: free some, or raise its maxmemory'
  if (/DB index is out of range/.test(reply))
    return 'it has no database with that number: give a lower one, or none'
  if (/\bMISCONF\b/.test(reply))
    return 'it refuses writes because it cannot save to its disk: see its log'
  return `it refuses a request (${reply}): check its settings, or use another server`
}
