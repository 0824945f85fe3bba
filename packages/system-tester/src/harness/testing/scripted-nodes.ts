import type { Micros } from '@quorate/protocol-api'
import type { JsonObject } from '../../messages/json.ts'
import type { LockstepProgram } from '../../messages/lockstep.ts'
import { testReportOf } from '../../results/report.ts'
import type { SystemTestPlan } from '../system-test-plan.ts'
import { runInVirtualTime } from '../virtual-time.ts'

interface ScriptedRequest {
  readonly self: string
  readonly seconds: number
  readonly type: string
}

interface ScriptedAnswer {
  readonly log?: string
  /** The fields that replace those of the default reply. */
  readonly reply?: JsonObject
  readonly isSilent?: true
  /** How long the node holds the reply back, while it serves other requests. */
  readonly afterSeconds?: number
}

export type Script = (request: ScriptedRequest) => ScriptedAnswer | undefined

/** Nodes for `unique-ids` that send each other nothing. */
export function scriptedNodes(script: Script): LockstepProgram {
  let lastId = 0
  const answerTo = (line: string, self: string, nowMicros: Micros) => {
    const { src, body } = JSON.parse(line)
    const { type, msg_id } = body
    const {
      log,
      reply,
      isSilent,
      afterSeconds = 0,
    } = script({ self, seconds: nowMicros / 1e6, type }) ?? {}
    const fields = reply ?? (type === 'generate' && { id: ++lastId })
    const answer = { type: `${type}_ok`, ...fields, in_reply_to: msg_id }
    const stdout = isSilent ? '' : `${JSON.stringify({ src: self, dest: src, body: answer })}\n`
    return { stdout, stderr: log ? `${log}\n` : '', dueMicros: nowMicros + 1e6 * afterSeconds }
  }
  return {
    start(_, node) {
      let held: ReturnType<typeof answerTo>[] = []
      return {
        kill() {},
        step({ monotonicMicros: nowMicros, line }) {
          const answer =
            line === undefined ? undefined : answerTo(line, node?.name ?? '', nowMicros)
          if (answer) held.push(answer)
          held.sort((one, other) => one.dueMicros - other.dueMicros)
          const due = held.filter(({ dueMicros }) => dueMicros <= nowMicros)
          held = held.slice(due.length)
          return {
            stdout: due.map(({ stdout }) => stdout).join(''),
            stderr: answer?.stderr ?? '',
            wakeMicros: held[0]?.dueMicros,
          }
        },
      }
    },
  }
}

export async function runScript(plan: SystemTestPlan, script: Script) {
  const run = await runInVirtualTime(plan, scriptedNodes(script))
  return { run, report: testReportOf(run) }
}
