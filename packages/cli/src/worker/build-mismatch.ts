import { protocolFlags } from '@quorate/jobs/queue/worker-flags'
import { type Build, quorateIdOf } from '@quorate/user-code/program'

/**
 * Says why a worker cannot serve a sweep or a check, and what to do. The text follows the name of that sweep
 * or check.
 * @returns undefined if both have the same code
 */
export function buildMismatch(needed: Build, own: Build): string | undefined {
  if (needed.id === own.id) return undefined
  if (quorateIdOf(needed) !== quorateIdOf(own))
    return `needs quorate ${quorateIdOf(needed)}, and this worker is ${quorateIdOf(own)}: use the same version for both`
  if (needed.files.length === 0)
    return 'has a built-in protocol: start the worker without --protocol'
  if (own.files.length === 0)
    return `has a protocol in a file: start the worker with ${protocolFlags(needed)}`
  // The path is the protocol's name in every result, so even `./a.ts` and `a.ts` differ.
  if (protocolFlags(needed) !== protocolFlags(own))
    return `names its protocol ${needed.files.join(', ')}, not ${own.files.join(', ')}: start the worker with ${protocolFlags(needed)}`
  return `has another version of ${needed.files.join(', ')} or of a file that it imports: give the worker the same files, and restart it`
}
