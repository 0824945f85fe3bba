import { type Alarm, alarmTypes } from '@quorate/state-machines/etcd/alarms'

/** A new cluster keeps the alarms of its data, and then refuses writes. */
export function alarmWarnings(alarms: readonly Alarm[]): string[] {
  const has = (type: number) => alarms.some(({ alarm }) => alarm === type)
  const kept = (name: string) =>
    `the new cluster keeps the alarm ${name}, and refuses writes until you run 'etcdctl alarm disarm'`
  return [
    ...(has(alarmTypes.noSpace)
      ? [`${kept('NOSPACE')}: first free some space, or raise the quota`]
      : []),
    ...(has(alarmTypes.corrupt) ? [kept('CORRUPT')] : []),
  ]
}
