export declare const PREVIOUS_RELEASE: string;
export declare function pastRelease(commit?: string): Promise<string>;
