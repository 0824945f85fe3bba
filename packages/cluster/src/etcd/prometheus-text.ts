import type { Histogram } from '@quorate/operating-system/histogram'

/**
 * One metric in the Prometheus text format.
 * @param samples each without the name of the metric
 */
export function metric(
  type: 'counter' | 'gauge' | 'histogram',
  name: string,
  help: string,
  samples: readonly string[],
): string {
  const lines = samples.map((sample) => `${name}${sample}\n`)
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`
}

export function gauge(name: string, help: string, value: number | boolean): string {
  return metric('gauge', name, help, [` ${Number(value)}`])
}

export function counter(name: string, help: string, value: number): string {
  return metric('counter', name, help, [` ${value}`])
}

export function histogramSamples(histogram: Histogram, labels?: string): string[] {
  const { boundsSeconds, counts, sumSeconds } = histogram
  const [before, all] = labels === undefined ? ['', ''] : [`${labels},`, `{${labels}}`]
  let total = 0
  const buckets = counts.map((count, index) => {
    total += count
    return `_bucket{${before}le="${boundsSeconds[index] ?? '+Inf'}"} ${total}`
  })
  return [...buckets, `_sum${all} ${sumSeconds}`, `_count${all} ${total}`]
}
