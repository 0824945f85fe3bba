import { outsideText } from './outside-data.ts'

/** The logs that are linearizable, according to porcupine's tests. */
const linearizableLogs = [2, 5, 7, 18, 25, 31, 38, 45, 48, 49]

/** Histories that Jepsen recorded of etcd. The text is undefined if the file is missing. */
export const etcdLogs = Array.from({ length: 51 }, (_, number) => {
  const file = `etcd_${String(number).padStart(3, '0')}.log`
  const linearizable = linearizableLogs.includes(number)
  return { file, linearizable, text: outsideText(`jepsen-etcd/${file}`) }
})
