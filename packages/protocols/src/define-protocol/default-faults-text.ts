import type { Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { listText } from '@quorate/protocol-api/text/caption-text'

type Declaration = Pick<Protocol, 'family' | 'channels' | 'crashes' | 'nodeRoles'>

/** The faults that a declaration allows, as the default of `faults`. */
export function defaultFaultsText(declaration: Declaration): string {
  const { family } = declaration
  if (family === 'proof-of-work')
    return 'nodes may be Byzantine, with less than half of the hash power'
  if (family === 'proof-of-stake')
    return 'nodes may be Byzantine, with less than a third of the stake'
  const { lose, duplicate, reorder } = channelFaultsOf(declaration)
  const fates = [lose && 'lost', duplicate && 'repeated', 'delayed', reorder && 'reordered']
  const nodes = family === 'byzantine' ? 'nodes may be Byzantine' : crashesText(declaration)
  return `${nodes}; messages are ${listText(fates.filter((fate) => fate !== false))}`
}

function crashesText(declaration: Declaration): string {
  const recover = hasNodesThat('recover', declaration)
  const stop = hasNodesThat('stop', declaration)
  if (!recover && !stop) return 'nodes do not crash'
  const who = hasNodesThat('never', declaration) ? 'some nodes' : 'nodes'
  if (recover && stop) return `${who} crash, and either recover or stay down`
  return `${who} crash and ${recover ? 'recover' : 'stay down'}`
}
