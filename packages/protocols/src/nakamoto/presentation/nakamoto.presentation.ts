import type { ChainSummary, NodeSummary, Presentation } from '@quorate/protocol-api'
import { SecretBranch } from '../checks/attacks/secret-branch.ts'
import type { Nakamoto } from '../nakamoto.ts'
import { nakamotoCaption } from './nakamoto.caption.ts'
import { blockName, nakamotoMessageSummary } from './nakamoto.message-summary.ts'

export const nakamotoPresentation: Presentation<Nakamoto> = {
  summary,
  message: nakamotoMessageSummary,
  chain,
  blockName,
  caption: nakamotoCaption,
}

function summary(node: Nakamoto): NodeSummary {
  const { tip, minesOn } = chain(node)
  const { id, height } = minesOn ?? tip
  const verb = minesOn === undefined ? 'is at' : id === tip.id ? 'mines on' : 'mines on hidden'
  const role = `${verb} block ${height}`
  const value = blockName(id)
  const period = { name: 'block', number: height, hue: Number.parseInt(value, 16) }
  return { status: 'follower', role, period, value }
}

function chain(node: Nakamoto): ChainSummary {
  const { tip } = node
  if (!node.mines()) return { tip, minesOn: undefined }
  return { tip, minesOn: node instanceof SecretBranch ? node.secretTip : tip }
}
