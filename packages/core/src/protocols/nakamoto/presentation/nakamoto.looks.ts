import type { ChainGlance, Glance, Looks } from '../../../model/index.ts'
import { SecretBranch } from '../checks/attacks/secret-branch.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { blockName } from './block-name.ts'
import { nakamotoMessageGlance } from './nakamoto.message-glance.ts'
import { tellNakamoto } from './nakamoto.telling.ts'

export const nakamotoLooks: Looks<Nakamoto> = {
  glance,
  message: nakamotoMessageGlance,
  chain,
  blockName,
  tell: tellNakamoto,
}

function glance(node: Nakamoto): Glance {
  const { tip } = node
  const role = node.mines() ? 'mines' : 'relays'
  const value = blockName(tip.id)
  const period = { name: 'block', number: tip.height, hue: Number.parseInt(value, 16) }
  return { standing: 'follows', role, period, value }
}

function chain(node: Nakamoto): ChainGlance {
  const { tip } = node
  if (!node.mines()) return { tip, minesOn: undefined }
  return { tip, minesOn: node instanceof SecretBranch ? node.secretTip : tip }
}
