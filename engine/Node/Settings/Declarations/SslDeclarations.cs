namespace Testbed.Node.Settings;

/// <summary>A node's settings for TLS.</summary>
internal sealed class SslDeclarations(SettingList list)
{
    public Setting<bool> AllowDnChanges { get; } = list.Boolean("ssl.allow.dn.changes", false).PerListener()
        .Text("Allows a new certificate with another distinguished name while the broker runs.");

    public Setting<bool> AllowSanChanges { get; } = list.Boolean("ssl.allow.san.changes", false).PerListener()
        .Text("Allows a new certificate with other alternative names while the broker runs.");

    public Setting<string[]> CipherSuites { get; } = list.List("ssl.cipher.suites", "").Dynamic()
        .PerListener()
        .Text("Cipher suites that are allowed. Empty is the default of the TLS library.");

    public Setting<string?> ClientAuth { get; } = list.String("ssl.client.auth", "none")
        .Allows("required|requested|none").Dynamic().PerListener()
        .Text("Whether clients must (required), can (requested) or need not (none) present a certificate.");

    public Setting<string[]> EnabledProtocols { get; } = list.List("ssl.enabled.protocols", "TLSv1.2,TLSv1.3")
        .Dynamic().PerListener()
        .Text("Versions of TLS that are allowed.");

    public Setting<string?> EndpointIdentificationAlgorithm { get; } = list
        .String("ssl.endpoint.identification.algorithm", "https").Dynamic().PerListener()
        .Text("How the host name of a server is compared with its certificate. Empty is not at all.");

    public Setting<string?> KeyPassword { get; } = list.Password("ssl.key.password").Dynamic().PerListener()
        .Text("Password of the private key.");

    public Setting<string?> KeystoreCertificateChain { get; } = list
        .Password("ssl.keystore.certificate.chain").Dynamic().PerListener()
        .Text("Certificates of this node, in PEM format.");

    public Setting<string?> KeystoreKey { get; } = list.Password("ssl.keystore.key").Dynamic().PerListener()
        .Text("Private key of this node, in PEM format.");

    public Setting<string?> KeystoreLocation { get; } = list.String("ssl.keystore.location").Dynamic()
        .PerListener()
        .Text("File with the private key and certificates of this node.");

    public Setting<string?> KeystorePassword { get; } = list.Password("ssl.keystore.password").Dynamic()
        .PerListener()
        .Text("Password of the file in ssl.keystore.location.");

    public Setting<string?> KeystoreType { get; } = list.String("ssl.keystore.type", "JKS").Dynamic()
        .PerListener()
        .Text("Format of the file in ssl.keystore.location, such as JKS, PKCS12 or PEM.");

    public Setting<string?> PrincipalMappingRules { get; } = list
        .String("ssl.principal.mapping.rules", "DEFAULT").PerListener()
        .Text("Rules that turn the name in a client's certificate into the name of a user. The first that "
            + "fits counts.");

    public Setting<string?> TruststoreCertificates { get; } = list.Password("ssl.truststore.certificates")
        .Dynamic().PerListener()
        .Text("Certificates that this node trusts, in PEM format.");

    public Setting<string?> CrlLocation { get; } = list.String("ssl.crl.location").Dynamic().PerListener()
        .Text("File with lists of revoked certificates, in PEM or DER format.");

    public Setting<string?> TruststoreLocation { get; } = list.String("ssl.truststore.location").Dynamic()
        .PerListener()
        .Text("File with the certificates that this node trusts.");

    public Setting<string?> TruststorePassword { get; } = list.Password("ssl.truststore.password").Dynamic()
        .PerListener()
        .Text("Password of the file in ssl.truststore.location.");

    public Setting<string?> TruststoreType { get; } = list.String("ssl.truststore.type", "JKS").Dynamic()
        .PerListener()
        .Text("Format of the file in ssl.truststore.location, such as JKS, PKCS12 or PEM.");
}
