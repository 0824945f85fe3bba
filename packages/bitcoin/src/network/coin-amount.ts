import { maxMoney, satoshisPerCoin } from '@quorate/bitcoin-rules'

const decimals = 8

/**
 * Reads an amount of coins as people type it, such as `5` or `0.25`.
 * @returns satoshis
 * @throws RangeError
 */
export function parseCoins(text: string): number {
  const [, whole = '', fraction = ''] = /^(\d*)(?:\.(\d{1,8}))?$/.exec(text.trim()) ?? []
  const satoshis = Number(whole + fraction.padEnd(decimals, '0'))
  if (satoshis > 0 && satoshis <= maxMoney) return satoshis
  throw new RangeError(
    `${JSON.stringify(text.slice(0, 40))} is not an amount: write a number above 0 and up to 21000000, with at most ${decimals} decimals, such as 5 or 0.25`,
  )
}

/** Formats satoshis as coins, without trailing zeros. */
export function formatCoins(satoshis: number): string {
  const fraction = String(satoshis % satoshisPerCoin).padStart(decimals, '0')
  return `${Math.floor(satoshis / satoshisPerCoin)}.${fraction}`.replace(/\.?0*$/, '')
}
