import { header } from './messages.ts'
import { bigInt64, enumeration, list, type MessageOf, message, nested } from './protobuf.ts'

export const alarmNames = ['NONE', 'NOSPACE', 'CORRUPT'] as const
export const alarmTypes = { none: 0, noSpace: 1, corrupt: 2 } as const
export const alarmActions = { get: 0, activate: 1, deactivate: 2 } as const

export const alarmMember = message({ memberID: bigInt64(1), alarm: enumeration(2, alarmNames) })
export type Alarm = MessageOf<typeof alarmMember>

export const alarmRequest = message({
  action: enumeration(1, ['GET', 'ACTIVATE', 'DEACTIVATE']),
  memberID: bigInt64(2),
  alarm: enumeration(3, alarmNames),
})
export const alarmResponse = message({ header, alarms: list(nested(2, alarmMember)) })

/** The alarms that members have raised. They stay until a client disarms them. */
export class Alarms {
  raised: readonly Alarm[] = []

  has(type: number): boolean {
    return this.raised.some(({ alarm }) => alarm === type)
  }

  /** @returns the alarms that the request has listed, raised or disarmed */
  answer({ action, memberID, alarm }: MessageOf<typeof alarmRequest>): readonly Alarm[] {
    const same = this.raised.find((other) => other.memberID === memberID && other.alarm === alarm)
    switch (action) {
      case alarmActions.activate:
        if (alarm !== alarmTypes.noSpace && alarm !== alarmTypes.corrupt) return []
        if (same === undefined) this.raised = [...this.raised, { memberID, alarm }]
        return [{ memberID, alarm }]
      case alarmActions.deactivate:
        this.raised = this.raised.filter((other) => other !== same)
        return same ? [same] : []
      default:
        return this.raised.filter((other) => alarm === alarmTypes.none || other.alarm === alarm)
    }
  }
}
