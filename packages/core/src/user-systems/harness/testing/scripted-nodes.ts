import type { JsonObject } from '../../protocol/json.ts'
import type { LockstepProgram } from '../../protocol/lockstep.ts'
import { testReportOf } from '../../results/report.ts'
import type { TestPlan } from '../plan.ts'
import { runInVirtualTime } from '../virtual-time.ts'

export interface ScriptedRequest {
  readonly self: string
  readonly seconds: number
  readonly type: string
}

/** What a node logs, and the fields that replace those of its default reply. */
export type Script = (
  request: ScriptedRequest,
) => { readonly log?: string; readonly reply?: JsonObject; readonly isSilent?: true } | undefined

/** Nodes for `unique-ids` that send each other nothing. */
export function scriptedNodes(script: Script): LockstepProgram {
  let lastId = 0
  return {
    start: (_, node) => ({
      kill() {},
      step({ monotonicMicros, line }) {
        if (line === undefined) return { stdout: '', stderr: '', wakeMicros: undefined }
        const { src, body } = JSON.parse(line)
        const { type, msg_id } = body
        const self = node?.name ?? ''
        const { log, reply, isSilent } =
          script({ self, seconds: monotonicMicros / 1e6, type }) ?? {}
        const fields = reply ?? (type === 'generate' && { id: ++lastId })
        const answer = { type: `${type}_ok`, ...fields, in_reply_to: msg_id }
        const stdout = isSilent ? '' : `${JSON.stringify({ src: self, dest: src, body: answer })}\n`
        return { stdout, stderr: log ? `${log}\n` : '', wakeMicros: undefined }
      },
    }),
  }
}

export async function runScript(plan: TestPlan, script: Script) {
  const run = await runInVirtualTime(plan, scriptedNodes(script))
  return { run, report: testReportOf(run) }
}
