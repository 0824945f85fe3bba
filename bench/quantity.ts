/**
 * The benchmarks import the formatters from here, because an earlier commit may lack them. For `--against`,
 * `checkoutOf` replaces this file by this checkout's formatters, so that both versions print their figures alike.
 */
export { formatNumber, percentText, secondsText } from '@quorate/primitives/quantity'
