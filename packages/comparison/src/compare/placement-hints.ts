import { pluralize } from '@quorate/primitives/quantity'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { isChain } from './comparison-rows.ts'

const halts = ({ losses }: Compared, kind: 'zone' | 'region') =>
  losses.some((loss) => loss.kind === kind && !loss.continues)

/** What to do about the losses that halt a protocol. It advises `--place` only for a loss that a placement can survive. */
export function placementAdvice(comparison: Comparison): string[] {
  const { protocols, placements, networkRegions, assumptions } = comparison
  const halted = protocols.find((one) => halts(one, 'zone') || halts(one, 'region')) as Compared
  // `--place` refuses a chain.
  if (isChain(halted)) return []
  const isFirst = halted === protocols[0]
  if (isFirst && placements)
    return [
      'No placement among the candidates survives the loss of a region, so the nodes were placed to survive the loss of a zone.',
    ]
  const hasRoles = assumptions.witnesses ?? assumptions.nonVoters
  const replaced = hasRoles
    ? 'the regions, the witnesses and the non-voters'
    : 'the nodes or their regions'
  const how = `${isFirst ? '' : `name ${halted.name ?? halted.protocol} first, and `}give --place N instead of ${replaced}`
  // Fewer than half of the nodes may be lost, or fewer than a third if some may be Byzantine.
  const minRegions = halted.family === 'byzantine' ? 4 : 3
  if (networkRegions >= minRegions) return [`To find a placement that survives, ${how}.`]
  const tooFew = `To survive the loss of a region, ${halted.title} needs ${minRegions} regions, but the network has ${pluralize(networkRegions, 'region')}.`
  return halts(halted, 'zone')
    ? [tooFew, `To look for a placement that survives the loss of a zone, ${how}.`]
    : [tooFew]
}
