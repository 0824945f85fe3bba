import {
  type Examined,
  type Finding,
  judge,
  statusOf,
} from '@quorate/protocol-api/contract/verdict'

/** What a run found out about one property. */
export interface Property extends Finding {
  readonly name: string
  readonly examined: Examined
  /** What the report says if the property holds. */
  readonly evidence: string
}

/** The verdict of a run and of each of its properties, as `--json` prints them. */
export function propertyVerdicts(findings: readonly Property[]) {
  const properties = findings.map((one) => {
    const { verdict, because } = judge([one], `not exercised: ${one.examined.text}`)
    const { name, evidence, examined } = one
    return { name, verdict, status: statusOf(one), evidence: because ?? evidence, examined }
  })
  return { verdict: judge(findings).verdict, properties }
}
