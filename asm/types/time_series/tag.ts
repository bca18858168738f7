/** The type tag of time series. It is a plain tag, because a series can be paged. */
export const TYPE_TIME_SERIES: u32 = 9;
