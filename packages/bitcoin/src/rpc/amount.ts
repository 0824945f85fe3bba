import { maxMoney } from '@quorate/core/bitcoin-rules'
import { RpcError } from '../rpc-error.ts'

const decimals = 8

/** An amount of satoshis that JSON shows as coins, with eight decimals. */
export class Amount {
  readonly satoshis: number

  constructor(satoshis: number) {
    this.satoshis = satoshis
  }

  toString(): string {
    return coinsText(this.satoshis)
  }
}

/** 150,000,000 satoshis are `1.50000000` coins. The text is cut, never divided. */
export function coinsText(satoshis: number): string {
  const digits = String(Math.abs(satoshis)).padStart(decimals + 1, '0')
  const sign = satoshis < 0 ? '-' : ''
  return `${sign}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`
}

/**
 * The satoshis of an amount in coins: a number, or its text.
 * @throws RpcError
 */
export function satoshisOf(coins: unknown): number {
  if (typeof coins !== 'number' && typeof coins !== 'string') {
    throw new RpcError('typeError', 'Amount is not a number or string')
  }
  const parts = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d{1,2}))?$/i.exec(String(coins))
  if (parts === null) throw new RpcError('typeError', 'Invalid amount')
  const [, sign, whole = '', fraction = '', exponent = '0'] = parts
  const indexes = fraction.length - Number(exponent)
  const digits = `${whole}${fraction}`
  const kept = indexes <= decimals ? digits.padEnd(digits.length + decimals - indexes, '0') : ''
  const tooFine = indexes > decimals && !/^0*$/.test(digits.slice(decimals - indexes))
  if (tooFine || kept.length > 40) throw new RpcError('typeError', 'Invalid amount')
  const satoshis = Number(kept || digits.slice(0, decimals - indexes) || '0')
  if (sign === '-' || satoshis > maxMoney) throw new RpcError('typeError', 'Amount out of range')
  return satoshis
}
