export declare const FIRST_RELEASE: string;
export declare const SECOND_RELEASE: string;
export declare const THIRD_RELEASE: string;
export declare const FOURTH_RELEASE: string;
export declare const FIFTH_RELEASE: string;
export declare const SIXTH_RELEASE: string;
export declare const SEVENTH_RELEASE: string;
export declare const PREVIOUS_RELEASE: string;
export declare function pastRelease(commit?: string): Promise<string>;
